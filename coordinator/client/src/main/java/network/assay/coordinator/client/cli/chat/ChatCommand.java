package network.assay.coordinator.client.cli.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.network.RpcOption;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.InterruptNotice;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ModelOffer;
import network.assay.coordinator.client.wallet.internal.WalletIndex;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.verify.attest.wire.SavedFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code assay chat}. */
@Command(
    name = "chat",
    mixinStandardHelpOptions = true,
    description = {
      "Buy one answer from a model, or hold a conversation. Prints each answer's cost and receipt.",
      "For many requests, use assay proxy, which keeps its session open."
    })
public final class ChatCommand implements Callable<Integer> {
  public static final Path DEFAULT_DATA = Path.of(".assay", "chat");

  private static final int PIPED_BYTES_MAX = 1 << 20;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOption rpc = new RpcOption();

  @Parameters(
      paramLabel = "MESSAGE",
      arity = "0..*",
      description =
          "Piped text, up to 1 MiB, is added to it. Default at a terminal: a conversation.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = {"-m", "--model"},
      paramLabel = "NAME",
      description = "The model. Default: the only chat model on offer.")
  private Optional<String> model = Optional.empty();

  @Option(names = "--system", paramLabel = "TEXT", description = "The system prompt.")
  private Optional<String> system = Optional.empty();

  @Option(
      names = "--max-tokens",
      paramLabel = "N",
      description = "The longest answer. Default: what the context and the budget allow.")
  private Optional<Integer> tokensMax = Optional.empty();

  @Option(
      names = "--budget",
      paramLabel = "DOLLARS",
      description = "Spending limit for this run. Default: ${DEFAULT-VALUE}.")
  private String budget = "1";

  @Option(names = "--audit", description = "Request an audit of every answer, and pay its fee.")
  private boolean audit;

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      description = "Folder for receipts and open sessions. Default: ${DEFAULT-VALUE}.")
  private Path data = DEFAULT_DATA;

  private volatile boolean isInterrupted;

  @Override
  public Integer call() throws IOException {
    Optional<Console> terminal =
        Optional.ofNullable(System.console()).filter(each -> words.isEmpty() && each.isTerminal());
    String message = terminal.isPresent() ? "" : message();
    Deployment book = options.addressBook();
    options.index().add(WalletIndex.Kind.PROXIES, data);
    InferenceClient.Builder settings =
        InferenceClient.builder(options.coordinator(), book, options.signer(), data)
            .budget(Dollars.toBaseUnits(budget))
            .prepayingGas(options.gasConsent())
            .warnings(spec.commandLine().getErr()::println);
    try (RpcEndpoints _ = connect(book, settings);
        InferenceClient client = open(settings);
        InterruptNotice _ = new InterruptNotice(() -> interrupt(client))) {
      Conversation conversation = begin(client);
      if (terminal.isPresent()) {
        converse(conversation, terminal.get());
      } else {
        conversation.answer(message);
      }
      return 0;
    } catch (CancellationException _) {
      return 1;
    } catch (RequestRefused e) {
      throw new ConsumerException(e.code(), explain(e), e);
    }
  }

  /** After Ctrl-C, this ends the answer, and returns the rest of the session's escrow. */
  private void interrupt(InferenceClient client) {
    isInterrupted = true;
    client.close();
    spec.commandLine()
        .getErr()
        .println("\nStopped. An unfinished answer is billed as far as it got. See assay usage.");
  }

  /** The library's advice is for a client of the HTTP API. */
  private static String explain(RequestRefused refused) {
    return refused.code().equals("model_not_found")
        ? "No such chat model is on offer. Give --model a whole name from assay models ls."
        : String.valueOf(refused.getMessage());
  }

  private String message() throws IOException {
    // An open but silent standard input, as under cron or ssh, must not hold up a given message.
    boolean isPiped = words.isEmpty() || (!isAtTerminal() && System.in.available() > 0);
    String text = (String.join(" ", words) + "\n\n" + (isPiped ? piped() : "")).strip();
    if (text.isBlank()) {
      throw new ParameterException(
          spec.commandLine(), "The message is missing. Write: assay chat \"Hello\"");
    }
    return text;
  }

  private static boolean isAtTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  private static String piped() throws IOException {
    byte[] input = System.in.readNBytes(PIPED_BYTES_MAX + 1);
    if (input.length > PIPED_BYTES_MAX) {
      throw new ConsumerException("TOO_LONG", "Standard input is larger than 1 MiB.");
    }
    return new String(SavedFile.content(input), UTF_8);
  }

  /** The chain confirms models' names. Null if the network publishes no endpoint. */
  private @Nullable RpcEndpoints connect(Deployment book, InferenceClient.Builder settings) {
    List<URI> urls = rpc.or(options::publishedEndpoints);
    if (urls.isEmpty() || book.find(InferenceCalls.CONTRACT).isEmpty()) {
      return null;
    }
    RpcEndpoints endpoints = RpcEndpoints.open(RpcConfig.of(urls, book.chainId()));
    settings.chain(new AssayContracts(endpoints, book));
    return endpoints;
  }

  private static InferenceClient open(InferenceClient.Builder settings) {
    try {
      return settings.open();
    } catch (IOException | IllegalArgumentException e) {
      throw new ConsumerException("CANNOT_START", String.valueOf(e.getMessage()), e);
    }
  }

  private Conversation begin(InferenceClient client) {
    ObjectNode request = CoordinatorApi.JSON.createObjectNode();
    request.put("model", model.orElseGet(() -> onlyModel(client))).put("stream", !options.json());
    tokensMax.ifPresent(count -> request.put("max_tokens", count));
    ArrayNode messages = request.putArray("messages");
    system.ifPresent(text -> messages.addObject().put("role", "system").put("content", text));
    return new Conversation(client, request, audit, spec, options.json(), () -> isInterrupted);
  }

  private static String onlyModel(InferenceClient client) {
    List<String> names =
        client.offers().stream()
            .filter(offer -> ModelKind.of(offer.kind()).isChat())
            .map(ModelOffer::name)
            .distinct()
            .toList();
    if (names.size() == 1) {
      return names.getFirst();
    }
    throw new ConsumerException(
        "MISSING_OPTION",
        names.isEmpty()
            ? "No chat model is on offer now. See assay models ls."
            : "Choose a model with --model: " + PrintableText.of(String.join(", ", names), "?"));
  }

  private void converse(Conversation conversation, Console terminal) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("Each line is a message. End with exit, or Ctrl-D.");
    for (String line = terminal.readLine("> ");
        line != null && !line.strip().matches("/?(exit|quit|bye)");
        line = terminal.readLine("> ")) {
      try {
        if (!line.isBlank()) {
          conversation.answer(line);
        }
      } catch (RequestRefused e) {
        err.println(e.code() + ": " + explain(e));
      }
    }
  }
}
