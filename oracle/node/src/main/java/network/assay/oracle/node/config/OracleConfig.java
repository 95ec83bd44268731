package network.assay.oracle.node.config;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonCreator;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.contracts.service.config.ConfigLoader;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.report.Timings;
import network.assay.oracle.verify.opening.OpeningWindow;
import org.hibernate.validator.constraints.Range;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/**
 * The settings of one node, from its JSON file and the {@code ASSAY_ORACLE_} variables. The table
 * in docs/reference/configuration.md and the file that {@code assay oracle init} writes are
 * generated from them.
 */
@ConfigurationProperties("assay.oracle")
@Validated
public record OracleConfig(
    @Help("folder of the node's database; never restore an old copy") Path dataFolder,
    @Help("key that signs votes and reports, and sends reports") Path oracleKeyFile,
    @Help("password of an encrypted key") Optional<Path> oracleKeyPasswordFile,
    @Help("TLS private key and certificate as PEM; its pin is on chain") Path tlsFile,
    @Help("1 to 8 RPC endpoints; two are compared with each other") List<URI> rpcUrls,
    @Help("the address book that assay deploy wrote") Path deploymentFile,
    @Help("where agents upload evidence; must be public") Listen ingressListen,
    @Help("where the other oracles connect") Listen peerListen,
    @Help("health, metrics and commands; loopback only") Listen healthListen,
    @Help(
            value = "serves only the probes and Prometheus metrics; may be on any interface",
            orElse = "on healthListen")
        Optional<Listen> managementListen,
    @Help("URL#ID or file of the network's description, which gives the other oracles' addresses")
        Optional<String> network,
    @Help(
            "other oracles' peerListen, in place of the description's; assay oracle reload applies changes")
        @DefaultValue
        List<Peer> peers,
    @Help("shortest opening window; also how long replicas wait for a silent one")
        @DefaultValue("60000")
        @Range(min = 100, max = 3_600_000)
        long openTimeoutMs,
    @Help("time until a missing opening is FRAUD; at most half of the liability window applies")
        @DefaultValue("" + OpeningWindow.DEFAULT_S)
        @Range(min = 1, max = 86_400)
        long openingWindowS,
    @Help("timeout for the peers' observations, after which a job is observed again")
        @DefaultValue("10000")
        @Range(min = 100, max = 3_600_000)
        long observationTimeoutMs,
    @Help("timeout of the first consensus round; doubles")
        @DefaultValue("2000")
        @Range(min = 100, max = 60_000)
        long roundTimeoutMs,
    @Help("delay between two oracles' turns to send a report")
        @DefaultValue("2000")
        @Range(min = 10, max = 3_600_000)
        long staggerMs,
    @Help("blocks until a report counts as confirmed")
        @DefaultValue("2")
        @Range(min = 0, max = 1_000)
        int confirmationsBlocks,
    @Help("on a chain with several blocks a second, the least time until then")
        @DefaultValue("4")
        @Range(min = 0, max = 3_600)
        long confirmationsS,
    @Help(value = "concurrent verifications", orElse = "half the cores")
        Optional<@Range(min = 1, max = 256) Integer> verifyThreads,
    @Help(
            "how long evidence of closed jobs is kept; at least as long as verdicts can be challenged")
        @DefaultValue("2592000")
        @Range(min = 60, max = 315_360_000)
        long retentionS,
    @Help("TEE rules; without them ATTESTED gets no verdict") Optional<Attestation> attestation,
    @Help("GPU classes to challenge; see docs/provide/gpu-classes.md") @DefaultValue
        List<Challenge> challenges,
    @Help("limits on the cost of sending reports") @DefaultValue Gas gas,
    @Help(value = "another account that sends and pays for reports", orElse = "the oracle's key")
        Optional<Payer> payer,
    @Help(value = "the read-only API for websites and consumers", orElse = "not served")
        Optional<Api> api,
    @Help("OTLP over HTTP, such as http://127.0.0.1:4318/v1/traces") Optional<URI> tracesUrl,
    @Help("text, or json with one object per line") @DefaultValue("text") String logFormat,
    @Help(
            value = "a PostgreSQL database, shared with a standby node, in place of the local one",
            orElse = "one node")
        Optional<Pair> pair,
    @Help("audits for the inference market") Optional<Inference> inference,
    @Help("evidence for appeal panels and watchtowers") @DefaultValue Disputes disputes,
    @Help("collecting fees, paying oracles and other upkeep") @DefaultValue Keeper keeper,
    @Help(value = "devices' readings and the hourly reports", orElse = "off")
        Optional<Telemetry> telemetry,
    @Help("re-runs of fine-tuning, rendering and other programs") Optional<Programs> programs) {
  public OracleConfig {
    requireDistinct("peers", peers);
    tracesUrl.ifPresent(url -> requireHttp("tracesUrl", url));
    require(logFormat.matches("text|json"), "'logFormat' must be text or json.");
    require(
        Set.of("127.0.0.1", "::1", "localhost").contains(healthListen.host()),
        "'healthListen' must be on loopback. Use 'managementListen' for remote probes and metrics.");
  }

  /** A host and a port. Listening on port 0 selects a free port. */
  @JsonClassDescription("host:port, such as 127.0.0.1:7701")
  public record Listen(String host, int port) {
    @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
    public Listen {
      require(port >= 0 && port <= 65_535, "A port must be from 0 to 65535, but is " + port + ".");
    }

    /** Parses {@code host:port}. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Listen parse(String text) {
      int colon = text.lastIndexOf(':');
      try {
        return new Listen(
            text.substring(0, Math.max(0, colon)), Integer.parseInt(text.substring(colon + 1)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("An address must be host:port, but is " + text + ".");
      }
    }

    /** Returns this host and port as the endpoint from which to fetch {@code oracle}'s evidence. */
    public EvidenceClient.Source of(Address oracle) {
      return new EvidenceClient.Source(oracle, host, port);
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /** The network address of another oracle. */
  public record Peer(
      @Help("address of that oracle's signing key") Address oracle,
      @Help("where you reach that oracle") Listen address) {}

  /** Settings for verifying TEE and TPM evidence. All oracles need the same policy to agree. */
  public record Attestation(
      @Help(
              "see docs/reference/attestation.md; attested jobs and readings need the same on all oracles")
          Path policyFile,
      @Help("additional trusted roots for TPM keys") @DefaultValue List<Path> tpmRoots,
      @Help("root of a simulated TEE, for development") Optional<Path> simulatorRootFile,
      @Help("the exact sentence that enables the simulator") Optional<String> simulator,
      @Help("policy for attested containers; without it none is paid")
          Optional<Path> containerPolicyFile) {
    private Attestation in(Path folder) {
      return new Attestation(
          folder.resolve(policyFile),
          tpmRoots.stream().map(folder::resolve).toList(),
          simulatorRootFile.map(folder::resolve),
          simulator,
          containerPolicyFile.map(folder::resolve));
    }
  }

  /** The parameters of the timed speed and memory test for one GPU class. */
  public record Challenge(
      @Help("name of the class") String deviceClass,
      @Help("rows of a matrix, a multiple of 64") long n,
      @Help("matrix products in a challenge") @Range(min = 1, max = MatrixDraw.ROUNDS_MAX)
          long rounds,
      @Help("width of the memory fill; 0 disables it") long memoryWidth,
      @Help("time that a GPU of the class needs") @Range(min = 1, max = 3_600_000) long workMs,
      @Help("allowance for the network round trip") long roundTripMs,
      @Help("time limit for the opening") @Range(min = 1, max = 3_600_000) long openMs,
      @Help("interval between challenges") @Range(min = 1, max = 604_800) long slotS) {
    public Challenge {
      require(
          n <= OperandGenerator.SIZE_MAX && OperandGenerator.isSize((int) n),
          "'n' must be a multiple of 64, at most " + OperandGenerator.SIZE_MAX + ".");
      if (memoryWidth != 0) {
        long _ = MemoryFill.bytes(memoryWidth);
      }
    }

    public ClassProfile profile() {
      return new ClassProfile(
          Keccak.hashUtf8(deviceClass), n, rounds, memoryWidth, workMs, roundTripMs, openMs, slotS);
    }
  }

  /** Limits on the cost of transactions. */
  public record Gas(
      @Help("highest total price per gas") @DefaultValue("500") @Range(min = 1, max = 1_000_000)
          long priceMaxGwei,
      @Help(
              value =
                  "daily gas budget; once it is spent, other oracles send reports until midnight UTC",
              orElse = "no limit")
          Optional<@Range(min = 1, max = 1_000_000_000_000L) Long> perDayMaxGwei) {}

  /** A separate account that pays for sending reports. A Web3Signer service holds its key. */
  public record Payer(
      @Help("the Web3Signer that holds its key") URI signerUrl,
      @Help("address of that key") Address address) {
    public Payer {
      requireHttp("signerUrl", signerUrl);
    }
  }

  /** The read-only API. */
  public record Api(
      @Help("where the API listens; may be public") Listen listen,
      @Help("allowed CORS origins") @DefaultValue("*") List<String> origins,
      @Help("rate limit for each IP address") @DefaultValue("120") @Range(min = 1, max = 1_000_000)
          int perMinute,
      @Help("addresses or CIDRs of reverse proxies whose forwarding headers are trusted")
          @DefaultValue
          List<String> trustedProxies) {
    public Api {
      var _ = ClientAddressResolver.trusting(trustedProxies);
    }
  }

  /** Settings of the PostgreSQL database that an active node and its standby share. */
  public record Pair(
      @Help("jdbc:postgresql://host/name; a database for this oracle alone") URI databaseUrl,
      @Help("owner of that database") String user,
      @Help("the user's password") Path passwordFile,
      @Help("how long the active node may be silent before failover")
          @DefaultValue("10000")
          @Range(min = 1_000, max = 600_000)
          long takeoverMs) {
    public Pair {
      require(
          databaseUrl.toString().startsWith("jdbc:postgresql:"),
          "'databaseUrl' must start with jdbc:postgresql:.");
    }

    private Pair in(Path folder) {
      return new Pair(databaseUrl, user, folder.resolve(passwordFile), takeoverMs);
    }
  }

  /** Settings for auditing model responses, which this oracle does by re-running them. */
  public record Inference(
      @Help(
              "hub ids or model ids; `\"*\"` is every listed model, and `\"@network\"` the governor's")
          List<String> models,
      @Help("CPU threads of one re-run") @DefaultValue("1") @Range(min = 1, max = 256) int threads,
      @Help("megabytes for loaded chat models; by default three quarters of the free memory")
          Optional<Integer> memoryMb,
      @Help("re-runs at once, on each of `gpus` if there are any; they share `memoryMb` equally")
          @DefaultValue("1")
          @Range(min = 1, max = 64)
          int workers,
      @Help(
              "llama.cpp's names or positions of the GPUs that get their own workers; by default a worker uses all")
          @DefaultValue
          List<String> gpus,
      @Help("checkpoints that are audited on a running server: vLLM, or `assay models reference`")
          @DefaultValue
          List<Vllm> vllm,
      @Help("the reference server that this oracle starts for each other checkpoint in `models`")
          @DefaultValue
          Reference reference) {
    public Inference {
      require(memoryMb.orElse(1) > 0, "'memoryMb' must be positive.");
      require(
          !models.isEmpty(), "'models' is empty. Name a model, or \"*\" for every listed model.");
    }
  }

  /** The hardware limits of each reference server, the process that re-runs a model for audits. */
  public record Reference(
      @Help(value = "`cpu`, or a GPU such as `cuda:0`", orElse = "the first GPU, or else the CPU")
          Optional<String> device,
      @Help(
              value =
                  "megabytes of that device; a model that does not fit is read one layer at a time",
              orElse = "half of the free memory, or 90 % of a GPU's")
          Optional<@Range(min = 1, max = 100_000_000) Long> memoryMb,
      @Help("CPU threads; 0 for one on each core") @DefaultValue("0") @Range(min = 0, max = 1_024)
          int threads) {
    public Reference {
      require(
          device.orElse("cpu").matches(ReferenceOptions.DEVICES),
          "'device' must be cpu, or a GPU such as cuda:0.");
    }

    public ReferenceOptions options() {
      return new ReferenceOptions(device, memoryMb, threads);
    }
  }

  /** The vLLM server on which this oracle re-runs the responses of one chat model. */
  public record Vllm(
      @Help("the checkpoint's name or id") String name,
      @Help("the server's address") String url,
      @Help("a file with its API key; by default `$VLLM_API_KEY`") Optional<Path> apiKeyFile,
      @Help("the model's name there, if it serves several") Optional<String> model,
      @Help("the URL of `assay models render`; by default the oracle runs its own renderer")
          Optional<String> renderer) {
    public Vllm {
      var _ = new ChatServing.Vllm(url, apiKeyFile, model, renderer);
    }

    public ChatServing.Vllm server() {
      return new ChatServing.Vllm(url, apiKeyFile, model, renderer);
    }
  }

  /** Settings for serving and fetching evidence when a verdict is disputed. */
  public record Disputes(
      @Help(
              "other oracles' ingressListen, in place of the description's; a panel member asks them for evidence")
          @DefaultValue
          List<Peer> oracles,
      @Help("keys of watchtowers that may read the inputs of reported jobs") @DefaultValue
          List<Address> watchers,
      @Help(
              value = "seconds between two checks of an open case",
              orElse = "1/120 of the voting window, at most 120")
          Optional<@Range(min = 1, max = 600) Long> roundS,
      @Help("least time that a party gets to show evidence to this panel member")
          @DefaultValue("1800")
          @Range(min = 1, max = 604_800)
          long evidenceWindowS,
      @Help("limit on this node's challenge bonds, which only the first release's court requires")
          @DefaultValue("0")
          @Range(min = 0, max = 1_000_000)
          long bondBudgetDollars) {
    public Disputes {
      requireDistinct("oracles", oracles);
    }

    public List<EvidenceClient.Source> sources() {
      return oracles.stream().map(peer -> peer.address().of(peer.oracle())).toList();
    }
  }

  /** Settings of the keeper, the task in which oracles take turns to send upkeep transactions. */
  public record Keeper(
      @Help(
              value = "length of one oracle's turn; identical on all oracles",
              orElse = "a quarter of the pay period, from 10 to 600")
          Optional<@Range(min = 1, max = 86_400) Long> turnS,
      @Help(
              value = "price of the coin that pays gas; amounts that are not worth their gas wait",
              orElse = "4000; 0 with test dollars")
          Optional<@Range(min = 0, max = 1_000_000) Long> coinPriceDollars) {}

  /** Settings for receiving devices' readings and agreeing on the hourly reports. */
  public record Telemetry(
      @Help("plain HTTP; must be public, three ports above ingressListen") Listen listen,
      @Help("the telemetry address of each peer where it is not two ports above its peerListen")
          @DefaultValue
          List<Peer> peers,
      @Help("how long readings are served for recomputation")
          @DefaultValue("35")
          @Range(min = 15, max = 3_650)
          int retentionDays,
      @Help("requests a minute from one network address; 0 for no limit")
          @DefaultValue("0")
          @Range(min = 0, max = 60_000)
          int perMinute,
      @Help("addresses or CIDRs of reverse proxies whose forwarding headers are trusted")
          @DefaultValue
          List<String> trustedProxies,
      @Help("devices that may be connected for measurements")
          @DefaultValue("2000")
          @Range(min = 1, max = Measurement.DEVICES_MAX)
          int measuredDevicesMax,
      @Help("Mbit/s of this node's connection that bandwidth tests may fill")
          @DefaultValue("1000")
          @Range(min = 10, max = 400_000)
          int linkMbit) {
    public Telemetry {
      var _ = ClientAddressResolver.trusting(trustedProxies);
      requireDistinct("peers", peers);
    }
  }

  /** Settings for the listed container images (programs) whose work this node can re-run. */
  public record Programs(
      @Help("the manifest file of each program") List<Path> manifests,
      @Help("the socket of `assay agent worker`") Path workerSocket) {}

  /** Reads the file, applies the environment and resolves paths against the file's folder. */
  public static OracleConfig read(Path file, Map<String, String> environment) {
    return ConfigLoader.load(file, environment, OracleConfig.class).in(ConfigLoader.folderOf(file));
  }

  private OracleConfig in(Path folder) {
    return new OracleConfig(
        folder.resolve(dataFolder),
        folder.resolve(oracleKeyFile),
        oracleKeyPasswordFile.map(folder::resolve),
        folder.resolve(tlsFile),
        rpcUrls,
        folder.resolve(deploymentFile),
        ingressListen,
        peerListen,
        healthListen,
        managementListen,
        network.map(
            address -> address.contains("://") ? address : folder.resolve(address).toString()),
        peers,
        openTimeoutMs,
        openingWindowS,
        observationTimeoutMs,
        roundTimeoutMs,
        staggerMs,
        confirmationsBlocks,
        confirmationsS,
        verifyThreads,
        retentionS,
        attestation.map(rules -> rules.in(folder)),
        challenges,
        gas,
        payer,
        api,
        tracesUrl,
        logFormat,
        pair.map(shared -> shared.in(folder)),
        inference,
        disputes,
        keeper,
        telemetry,
        programs.map(each ->
            new Programs(
                each.manifests().stream().map(folder::resolve).toList(),
                folder.resolve(each.workerSocket()))));
  }

  /** The timeouts of the consensus state machines. */
  public Timings timings() {
    return new Timings(
        roundTimeoutMs,
        Math.max(60_000, roundTimeoutMs),
        Math.max(100, roundTimeoutMs / 2),
        Math.max(15_000, roundTimeoutMs),
        observationTimeoutMs,
        Math.max(50, roundTimeoutMs / 4),
        staggerMs,
        Math.clamp(roundTimeoutMs / 20, 5, 100));
  }

  private static void requireDistinct(String key, List<Peer> peers) {
    Set<Address> seen = new HashSet<>();
    peers.forEach(peer ->
        require(seen.add(peer.oracle()), "'%s' names %s twice.".formatted(key, peer.oracle())));
  }

  private static void requireHttp(String key, URI url) {
    require(
        url.getHost() != null && List.of("http", "https").contains(String.valueOf(url.getScheme())),
        "'%s' must be an http or https URL.".formatted(key));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
