package network.assay.coordinator.client.cli.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.BindException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.network.RpcOption;
import network.assay.contracts.support.DollarText;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.AttestationOptions;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ModelOffer;
import network.assay.coordinator.client.inference.ProxyAccess;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.coordinator.client.keys.internal.NamedKeys;
import network.assay.coordinator.client.spec.RunnableSpec;
import network.assay.coordinator.client.wallet.internal.WalletIndex;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.verify.attest.wire.SavedFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay proxy}: serves until it is stopped, and then closes its sessions. */
@Command(
    name = "proxy",
    subcommands = {KeyCommands.class, ExportCommand.class},
    description =
        "Serve a local OpenAI and Anthropic endpoint that pays per token from your wallet, checks every response"
            + " and keeps the receipts.")
public final class ProxyCommand implements Callable<Integer> {
  /** Keeps an amount's base units within a long. */
  private static final int DOLLAR_DIGITS_MAX = 12;

  private static final Duration RESTART_WAIT = Duration.ofMinutes(3);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private AttestationOptions attestation = new AttestationOptions();
  @Mixin private AccessOptions clients = new AccessOptions();
  @Mixin private ReceiptOptions receipts = new ReceiptOptions();
  @Mixin private LoadOptions load = new LoadOptions();

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "8484",
      description = "Port, or 0 for any free port. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--budget",
      paramLabel = "DOLLARS",
      defaultValue = "1",
      description = "Spending limit for this run. Default: ${DEFAULT-VALUE}.")
  private String budget = "1";

  @Option(
      names = "--idle-timeout",
      paramLabel = "TIME",
      description =
          "Close a session that is unused for this long, such as 10m. Default: keep it until it expires or its money is needed.")
  private Optional<String> idleTimeout = Optional.empty();

  @Option(
      names = "--max-price",
      paramLabel = "DOLLARS",
      description = "Maximum price of a million input or output tokens.")
  private @Nullable String priceMax;

  @Option(names = "--audit", description = "Request an audit of every response, and pay its fee.")
  private boolean audit;

  @Option(
      names = "--tier",
      paramLabel = "TIER",
      description =
          "Lowest tier to buy: full, or reduced, which admits FP8 and some 5- and 6-bit weights. Default: full.")
  private String tier = "full";

  @Option(
      names = "--sealed",
      description = "Encrypt every request to a TEE that your --attestation-policy accepts.")
  private boolean sealed;

  @Mixin private RpcOption rpc = new RpcOption();

  @Option(
      names = "--private-images",
      description = "Also fetch image URLs that lead to this machine or its private network.")
  private boolean privateImages;

  /** Other servers take a model, so its absence here needs an explanation. */
  @Option(names = "--model", hidden = true)
  private Optional<String> model = Optional.empty();

  private @Nullable TunedModels tunedModels;

  @Override
  public Integer call() {
    if (model.isPresent()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "The proxy serves every model. Name one in each request's \"model\", or use assay chat --model.");
    }
    var stopRequested = new CountDownLatch(1);
    var stopped = new CountDownLatch(1);
    Optional<String> apiKey = apiKey();
    if (options.namesNetwork()) {
      options.index().add(WalletIndex.Kind.PROXIES, receipts.data);
      mentionKeysElsewhere();
    }
    ProxyAccess access = access(apiKey);
    Deployment book = options.addressBook();
    InferenceClient.Builder settings = settings(book);
    try (RpcEndpoints endpoints = connect(book, settings);
        InferenceClient client = settings.open();
        ProxyServer server = ProxyServer.start(client, port, audit, access)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(stopRequested, stopped)));
      announce(
          server,
          client,
          endpoints != null,
          apiKey.isPresent() || new NamedKeys(receipts.data).areInUse());
      if (sealed) {
        spec.commandLine()
            .getErr()
            .println(
                (attestation.isSimulated()
                        ? "Warning: the TEE is SIMULATED, and protects nothing. "
                        : "")
                    + "Prompts are sealed to TEEs that your policy accepts. You cannot request an audit of them. "
                    + TeeSummary.TRUST);
      }
      warnOfLargeKeys();
      stopRequested.await();
      spec.commandLine()
          .getErr()
          .println(
              "This proxy spent %s on inference. Closing its sessions, which returns the unspent escrow. See assay usage."
                  .formatted(Amounts.dollars(client.spent())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (BindException e) {
      throw new ConsumerException(
          "PORT_IN_USE",
          "Port "
              + port
              + " is not available on "
              + clients.listen
              + ". Choose another with --port.",
          e);
    } catch (IOException | IllegalArgumentException e) {
      throw new ConsumerException("CANNOT_START", String.valueOf(e.getMessage()), e);
    } catch (RequestRefused e) {
      throw new ConsumerException(e.code(), String.valueOf(e.getMessage()), e);
    } finally {
      stopped.countDown();
    }
    return 0;
  }

  private void mentionKeysElsewhere() {
    if (new NamedKeys(receipts.data).areInUse()) {
      return;
    }
    for (Path other : options.index().folders(WalletIndex.Kind.PROXIES)) {
      if (new NamedKeys(other).areInUse()) {
        spec.commandLine()
            .getErr()
            .println(
                "Warning: this wallet's named keys and their limits do not apply here. To use them, add --data "
                    + other);
      }
    }
  }

  private void warnOfLargeKeys() throws IOException {
    BigInteger total = BigInteger.valueOf(baseUnits("--budget", budget));
    if (new NamedKeys(receipts.data)
        .all().stream().anyMatch(key -> !key.revoked() && key.limit().compareTo(total) > 0)) {
      spec.commandLine()
          .getErr()
          .println(
              "A key's limit exceeds the %s that all keys can spend in this run. Raise --budget."
                  .formatted(Amounts.dollars(total)));
    }
  }

  private Optional<String> apiKey() {
    if (clients.apiKeyFile == null) {
      return CacheFiles.variable(System.getenv(), "ASSAY_PROXY_API_KEY");
    }
    try (InputStream in = Files.newInputStream(clients.apiKeyFile)) {
      return Optional.of(new String(SavedFile.content(in.readNBytes(4096)), UTF_8).strip());
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_START", "The API key cannot be read: " + e, e);
    }
  }

  private ProxyAccess access(Optional<String> apiKey) {
    try {
      return new ProxyAccess(
          InetAddress.ofLiteral(clients.listen.equals("localhost") ? "127.0.0.1" : clients.listen),
          clients.origins,
          apiKey,
          new NamedKeys(receipts.data).areInUse());
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Holds the exit back until the sessions are closed. */
  private static void stop(CountDownLatch stopRequested, CountDownLatch stopped) {
    stopRequested.countDown();
    try {
      boolean _ = stopped.await(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private InferenceClient.Builder settings(Deployment book) {
    if (sealed && audit) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "Oracles cannot audit sealed requests. Use --sealed or --audit.");
    }
    if (!sealed && attestation.hasPolicy()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--attestation-policy has no effect without --sealed.");
    }
    InferenceClient.Builder settings =
        InferenceClient.builder(options.coordinator(), book, options.signer(), receipts.data)
            .budget(BigInteger.valueOf(baseUnits("--budget", budget)))
            .priceMax(priceMax == null ? Long.MAX_VALUE : baseUnits("--max-price", priceMax))
            .tier(
                InferenceTier.ofLabel(tier)
                    .orElseThrow(() ->
                        new CommandLine.ParameterException(
                            spec.commandLine(), "--tier must be full or reduced.")))
            .warnings(spec.commandLine().getErr()::println);
    settings
        .restartWait(RESTART_WAIT)
        .prepayingGas(options.gasConsent())
        .privateImages(privateImages)
        .receiptText(!receipts.noPrompts)
        .queue(within("--queue", load.queue, 0, 1_000_000))
        .serverLimits(
            within("--max-requests", load.requestsMax, 1, 1_000_000),
            1_000_000 * within("--max-buffered", load.bufferedMb, 3, 2_000));
    idleTimeout.ifPresent(text -> settings.idleTimeout(idleTime(text)));
    receipts.textMb.ifPresent(
        mb -> settings.textMax(1_000_000L * within("--max-text", mb, 1, 1_000_000)));
    receipts.keepDays.ifPresent(
        days -> settings.keepReceipts(Duration.ofDays(within("--keep-receipts", days, 1, 36_500))));
    return sealed ? settings.sealed(attestation.rules().apply(book.chainId())) : settings;
  }

  private Duration idleTime(String text) {
    Duration time = Duration.ofMillis(RunnableSpec.timeMs(text));
    if (time.toMinutes() < 1 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--idle-timeout must be from 1m to 24h.");
    }
    return time;
  }

  private int within(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), option + " must be from " + min + " to " + max + ".");
    }
    return value;
  }

  private long baseUnits(String option, String dollars) {
    try {
      return DollarText.parse(dollars, DollarText.Bare.DOLLARS, DOLLAR_DIGITS_MAX).longValueExact();
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), option + ": " + e.getMessage(), e);
    }
  }

  private @Nullable RpcEndpoints connect(Deployment book, InferenceClient.Builder settings) {
    List<URI> urls = rpc.or(options::publishedEndpoints);
    if (urls.isEmpty() || book.find(InferenceCalls.CONTRACT).isEmpty()) {
      return null;
    }
    RpcEndpoints endpoints = RpcEndpoints.open(RpcConfig.of(urls, book.chainId()));
    settings
        .chain(new AssayContracts(endpoints, book))
        .fineTuning(() -> tunedModels(endpoints, urls));
    return endpoints;
  }

  private synchronized TunedModels tunedModels(RpcEndpoints endpoints, List<URI> urls) {
    if (tunedModels == null) {
      tunedModels = new TunedModels(options.programs(endpoints), options.registrar(urls));
    }
    return tunedModels;
  }

  private void announce(
      ProxyServer server, InferenceClient client, boolean hasChain, boolean needsKey) {
    List<String> models = client.offers().stream().map(ModelOffer::name).distinct().toList();
    Map<String, Object> started = new LinkedHashMap<>();
    started.put("baseUrl", server.baseUrl());
    started.put("wallet", options.signer().address().hex());
    started.put("budget", Long.toString(baseUnits("--budget", budget)));
    started.put("receipts", client.receiptFolder().toAbsolutePath().toString());
    started.put("usageUrl", server.baseUrl().resolve("/usage"));
    started.put("models", models);
    String text =
        """
        The proxy spends at most %s from %s. Stop it with Ctrl-C.
          export OPENAI_BASE_URL=%s OPENAI_API_KEY=%s
        Models: %s
        Usage: %s
        Receipts: %s%s\
        """
            .formatted(
                Amounts.dollars(BigInteger.valueOf(baseUnits("--budget", budget))),
                started.get("wallet"),
                server.baseUrl(),
                needsKey ? "YOUR_KEY" : "unused",
                models.isEmpty()
                    ? "no acceptable offer yet"
                    : PrintableText.of(String.join(", ", models), "?"),
                started.get("usageUrl"),
                client.receiptFolder(),
                hasChain ? "" : "\nWithout --rpc, model names are not checked against the chain.");
    PrintWriter out = spec.commandLine().getOut();
    out.println(options.json() ? CoordinatorApi.JSON.writeValueAsString(started) : text);
    out.flush();
  }
}
