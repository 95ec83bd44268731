package network.assay.coordinator.client.cli.job.dispute;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.client.assay.DisputeCalls.Demand;
import network.assay.contracts.client.assay.DisputeCalls.Entry;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.ExactResult;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.RpcOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job doubt ORDER}: disputes one entry of a matrix product on chain. */
@Command(
    name = "doubt",
    mixinStandardHelpOptions = true,
    description = {
      "Have the contract recompute one entry of a matrix product during the challenge " + "window.",
      "Without --entry, all entries are checked locally and a wrong one is proved on "
          + "chain. This needs no bond.",
      "With --entry, you pay a bond and the provider must open that entry. If it is "
          + "correct, you lose the bond. If it is wrong or the provider does not respond, the"
          + " provider is slashed.",
      "Your wallet pays the gas."
    })
public final class DoubtCommand implements Callable<Integer> {
  /** The outcome names, indexed by the value of IDisputeCourt.DemandStatus. */
  private static final List<String> OUTCOMES =
      List.of("NONE", "OPEN", "RIGHT", "WRONG_OR_SILENT", "RETURNED");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();

  @Parameters(paramLabel = "ORDER", description = "The order's name or hash.")
  private String id = "";

  @Option(
      names = "--entry",
      paramLabel = "I,J[,ROUND]",
      split = ",",
      description = "Row and column, counted from 0. For generated operands, also give the round.")
  private long @Nullable [] entry;

  @Option(
      names = "--wait-s",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "Timeout for the provider's response. Default: ${DEFAULT-VALUE}.")
  private long waitS;

  private int print(Map<String, Object> out, String line) {
    var writer = spec.commandLine().getOut();
    writer.println(options.json() ? CoordinatorApi.JSON.writeValueAsString(out) : line);
    writer.flush();
    return 0;
  }

  @Override
  public Integer call() {
    id = options.orderOf(id);
    try (ConsumerClient client = options.openFor(id)) {
      Receipt receipt =
          client
              .receipt(id)
              .orElseThrow(() ->
                  new ConsumerException(
                      "NO_RECEIPT_YET",
                      "The receipt exists once the oracles have reported. Check the job's state with job get."));
      ChainChallenge challenge = new ChainChallenge(receipt, endpoint.rpc(options), options);
      long[] coordinates = entry;
      return coordinates == null ? check(client, challenge) : demand(challenge, coordinates);
    }
  }

  private int check(ConsumerClient client, ChainChallenge challenge) {
    ExactResult result =
        client
            .result(id)
            .flatMap(DecryptedResult::exact)
            .filter(exact -> exact.kind() == Workload.MATRIX && exact.suffix().equals(".npy"))
            .orElseThrow(() ->
                new ConsumerException(
                    "NOTHING_TO_CHECK",
                    "Only a product of your own matrices can be checked as a whole. Give --entry I,J."));
    MatrixInput input = MatrixInput.parse(result.input());
    Optional<MatrixResult.Wrong> wrong = result.product().firstWrong(input);
    Map<String, Object> out = new LinkedHashMap<>();
    if (wrong.isEmpty()) {
      out.put("outcome", "RIGHT");
      return print(out, "every entry is right; nothing was sent");
    }
    MatrixResult.Wrong mismatch = wrong.get();
    out.put("outcome", "PROVED_WRONG");
    out.put("entry", List.of(mismatch.i(), mismatch.j()));
    out.put("transaction", challenge.prove(input, result.product(), mismatch));
    return print(
        out,
        "entry (%d, %d) is %d instead of %d: proved on chain, the provider loses stake and you are refunded"
            .formatted(mismatch.i(), mismatch.j(), mismatch.got(), mismatch.want()));
  }

  private int demand(ChainChallenge challenge, long[] coordinates) {
    if (coordinates.length < 2
        || coordinates.length > 3
        || Arrays.stream(coordinates).anyMatch(n -> n < 0)) {
      throw new ConsumerException(
          "BAD_ENTRY", "--entry must be I,J or I,J,ROUND, each counted from 0.");
    }
    long round = coordinates.length == 3 ? coordinates[2] : 0;
    Demand demand =
        challenge.demand(
            new Entry(round, coordinates[0], coordinates[1]), Duration.ofSeconds(waitS));
    String outcome = OUTCOMES.get(demand.status());
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("outcome", outcome);
    out.put("entry", List.of(demand.i(), demand.j()));
    out.put("bond", demand.bond().toString());
    out.put("challenger", demand.challenger().hex());
    out.put("answerUntilS", demand.answerUntil());
    // The dispute may belong to another account, as an existing one for this entry is reused.
    boolean isOwn = demand.challenger().equals(options.wallet().address());
    String bond =
        (isOwn ? "your" : "another account's") + " bond of " + Units.dollars(demand.bond());
    return print(
        out,
        switch (outcome) {
          case "RIGHT" -> "the entry is right: " + bond + " is lost";
          case "WRONG_OR_SILENT" ->
              "the entry is wrong or the provider did not respond: the provider loses stake, and "
                  + bond
                  + " is returned";
          case "OPEN" ->
              "the provider may respond until "
                  + Instant.ofEpochSecond(demand.answerUntil())
                  + "; run the command again to see the outcome";
          default -> "the dispute ended another way: " + bond + " is back";
        });
  }
}
