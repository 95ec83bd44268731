package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.governance.SafeOptions;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** {@code assay network sell}. */
@Command(
    name = "sell",
    description = {
      "List a model, and have your provider sell it at the prices in its agent.json.",
      "After the timelock's delay, the same command completes the listing."
    })
final class SellCommand implements Callable<Integer> {
  @Parameters(paramLabel = "MODEL", description = "HUB_ID[@REVISION], a folder or a GGUF file.")
  private String model = "";

  @Option(names = "--wait", description = "Wait until the delay has passed.")
  private boolean wait;

  @Mixin private FolderOptions options = new FolderOptions();
  @Mixin private TeamKey key = new TeamKey();
  @Mixin private SafeOptions safe = new SafeOptions();

  @Override
  public Integer call() throws IOException {
    TeamFolder folder = options.open();
    TeamServices services = new TeamServices(folder);
    Path agent = folder.root().resolve(TeamFolder.PROVIDER).resolve("agent.json");
    if (services.roles().stream().map(services::config).noneMatch(agent::equals)) {
      throw new ConfigProblem(
          "The provider is not in this folder. Use assay governance propose list-model --convert, and add the model to inference.models in its agent.json.");
    }
    Path local = Path.of(model);
    String source = Files.exists(local) ? local.toAbsolutePath().normalize().toString() : model;
    folder.awaitEarlierStep(options::progress);
    String name = prepare(folder, source);
    JsonNode proposal = list(folder, source);
    if (!proposal.has("id") || proposal.path("state").asString().equals("EXECUTED")) {
      FileEdits edits = new FileEdits();
      add(edits, folder.networkFile(), "/models", source);
      add(edits, agent, "/inference/models", name);
      edits.save();
      services.refresh();
      services.report(options, "done", name + " is listed, and your provider now sells it.");
    } else {
      services.refresh();
      services.report(options, "waiting", nextStep(folder, proposal));
    }
    return 0;
  }

  /** Converts the model into the store that the roles share, and returns its name. */
  private String prepare(TeamFolder folder, String source) throws IOException {
    JsonNode prepared = folder.assay("models prepare", "--", source);
    JsonNode manifest = Json.mapper().readTree(prepared.path("manifest").asString());
    if (manifest.required("kind").asString().endsWith("checkpoint")) {
      throw new ConfigProblem(
          model
              + " needs vLLM, which these containers do not have. See docs/provide/checkpoints.md.");
    }
    return prepared.path("name").asString();
  }

  /** Returns the proposal, which has no id if the model is listed already. */
  private JsonNode list(TeamFolder folder, String source) throws IOException {
    List<String> words = new ArrayList<>(key.options());
    words.add("--network=" + TeamFolder.NETWORK_FILE);
    words.add("--deployment=" + folder.book().toAbsolutePath());
    safe.file()
        .ifPresent(file -> {
          words.add("--safe=" + file.safe());
          file.out().ifPresent(out -> words.add("--out=" + out.toAbsolutePath()));
        });
    List<String> proposing = new ArrayList<>(words);
    proposing.addAll(wait ? List.of("--wait", "--", source) : List.of("--", source));
    JsonNode proposal =
        folder.assay("governance propose list-model --convert", proposing.toArray());
    return proposal.path("state").asString("").equals("READY")
        ? folder.assay("governance execute " + proposal.path("id").asString(), words.toArray())
        : proposal;
  }

  private static String nextStep(TeamFolder folder, JsonNode proposal) {
    return proposal.has("file")
        ? "Wrote %s. Import it in the Safe's Transaction Builder, and then run this command again."
            .formatted(folder.root().resolve(proposal.path("file").asString()))
        : "The listing is proposed. From %s, run this command again."
            .formatted(Instant.ofEpochSecond(proposal.path("readyAtS").asLong()));
  }

  /** An entry of a provider's list can also be an object with prices of its own. */
  private static void add(FileEdits edits, Path file, String pointer, String name)
      throws IOException {
    JsonNode found = edits.json(file).at(pointer);
    ArrayNode models = found.isArray() ? (ArrayNode) found : Json.mapper().createArrayNode();
    if (models
        .valueStream()
        .noneMatch(each -> name.equals(each.path("name").asString(each.asString(""))))) {
      edits.set(file, pointer, models.add(name));
    }
  }
}
