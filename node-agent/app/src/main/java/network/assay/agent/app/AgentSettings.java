package network.assay.agent.app;

import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.host.GpuPlan;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.InferenceSettings;
import network.assay.agent.app.job.OfferTerms;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.evidence.TelemetryPlan;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.agent.execute.container.PaymentTerms;
import network.assay.agent.runtime.image.PullRules;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.config.ConfigLoader;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The configuration file {@code agent.json}, with its paths resolved against the file's folder.
 * docs/reference/configuration.md explains each key. Amounts are token base units.
 *
 * @param network the URL of the network description, which supplies any address not set here
 * @param deviceClass a name; its keccak256 is the class on chain
 * @param healthPort on loopback; 0 picks a free port
 * @param managementListen a separate {@code host:port} for probes and metrics
 * @param retentionS how long the records of a closed job are kept
 */
@ConfigurationProperties("assay.agent")
public record AgentSettings(
    String name,
    Path dataFolder,
    List<URI> rpc,
    Path deploymentFile,
    Path deviceKeyFile,
    Optional<Path> providerKeyFile,
    Optional<Address> provider,
    Optional<Path> passwordFile,
    CoordinatorAt coordinator,
    @DefaultValue List<OracleAt> oracles,
    Optional<String> network,
    List<String> models,
    String deviceClass,
    OfferSettings offer,
    BigInteger stake,
    TelemetryPlan telemetry,
    @DefaultValue("true") boolean publishReadings,
    @DefaultValue("false") boolean measureConnection,
    TimingSettings timing,
    int healthPort,
    Optional<String> managementListen,
    @DefaultValue("2592000") long retentionS,
    Optional<AgentTee.Choice> tee,
    Optional<AgentContainers.Choice> containers,
    Optional<RegistrySettings> registries,
    Optional<ChallengeSettings> challenges,
    Optional<InferenceSettings> inference,
    Optional<BigInteger> appealBudget) {
  private static final long DAY_S = 86_400;

  /** The matrix engine and the GPU that answer the oracles' GPU challenges. */
  public record ChallengeSettings(
      @DefaultValue("auto") String engine, @DefaultValue("0") int card) {}

  /** The coordinator's address ({@code host:port}) and the SHA-256 hash of its TLS key. */
  public record CoordinatorAt(Optional<String> address, Bytes32 pin) {
    public CoordinatorAt {
      var _ = address.map(Endpoint::parse);
    }
  }

  /** An oracle's signing account, and the {@code host:port} at which agents reach the oracle. */
  public record OracleAt(Address oracle, String address) {
    public OracleAt {
      var _ = Endpoint.parse(address);
    }
  }

  /**
   * The prices and limits of the agent's offers.
   *
   * @param price the price of one job
   * @param pricePerSecond the price of a metered container; absent to sell none
   * @param priceMaxPercent how far load may raise {@code pricePerSecond}; 100 keeps it fixed
   * @param pricePerRequest the price of a request in a session; absent to serve no sessions
   * @param exactWork whether to sell integer matrix products and the training of small networks
   * @param trustConsumers whether to run containers that are paid only if the consumer accepts the
   *     result. The default is true for compatibility, but {@code agent init} writes false.
   */
  public record OfferSettings(
      BigInteger price,
      Optional<BigInteger> pricePerSecond,
      @DefaultValue("100") int priceMaxPercent,
      Optional<BigInteger> pricePerRequest,
      long durationMinS,
      long durationMaxS,
      BigInteger volumeMax,
      int concurrentMax,
      long regions,
      long ttlS,
      @DefaultValue("false") boolean exactWork,
      @DefaultValue("true") boolean trustConsumers,
      @DefaultValue("15") long unpaidMaxS) {
    public OfferSettings {
      require(unpaidMaxS >= 5 && unpaidMaxS <= 3_600, "'offer.unpaidMaxS' must be from 5 to 3600.");
      LoadPrice.requireCeiling("offer.priceMaxPercent", priceMaxPercent);
      require(
          priceMaxPercent == LoadPrice.FLOOR_PERCENT || pricePerSecond.isPresent(),
          "'offer.priceMaxPercent' needs 'offer.pricePerSecond', which is its floor.");
    }

    PaymentTerms paymentTerms(long outageS) {
      return new PaymentTerms(trustConsumers, unpaidMaxS, outageS);
    }
  }

  /** Safety margins and timeouts; see {@link network.assay.agent.execute.Policy}. */
  public record TimingSettings(
      long acceptMarginS, long runMarginS, long patienceMs, long patienceMaxMs) {}

  public AgentSettings {
    require(
        providerKeyFile.isPresent() != provider.isPresent(),
        "Set either 'providerKeyFile', or 'provider' to keep that key offline.");
    require(!rpc.isEmpty(), "'rpc' must list at least one endpoint.");
    require(
        network.isPresent() || !oracles.isEmpty(),
        "'oracles' must list at least one oracle, unless 'network' is set.");
    require(
        network.isPresent() || coordinator.address().isPresent(),
        "Set 'coordinator.address' or 'network'.");
    require(!models.isEmpty() || inference.isPresent(), "Set 'inference' or list some 'models'.");
    require(
        tee.flatMap(AgentTee.Choice::checkpoints).isEmpty()
            || inference.flatMap(InferenceSettings::onDemand).isEmpty(),
        "A checkpoint in a TEE stays loaded. Set 'tee.checkpoints' or 'inference.onDemand', not both.");
    require(healthPort >= 0 && healthPort <= 65_535, "'healthPort' must be from 0 to 65535.");
    require(
        retentionS >= DAY_S && retentionS <= 3_650 * DAY_S,
        "'retentionS' must be from 86400 (one day) to 315360000 (ten years).");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Reads the settings file and {@code ASSAY_AGENT_*} variables, without loading any keys. */
  static AgentSettings read(Path file, Map<String, String> environment) {
    return ConfigLoader.load(file, environment, AgentSettings.class, ConfigLoader.folderOf(file));
  }

  /**
   * Reads the settings file, and the key files and contract addresses that it refers to.
   *
   * @throws ConfigProblem with a message for the operator
   */
  public static LoadedAgent load(Path file, Map<String, String> environment) {
    try {
      return LoadedAgent.of(read(file, environment));
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(file + ": " + e.getMessage(), e);
    }
  }

  Map<Address, Endpoint> oracleEndpoints() {
    Map<Address, Endpoint> endpoints = new LinkedHashMap<>();
    oracles.forEach(oracle -> endpoints.put(oracle.oracle(), Endpoint.parse(oracle.address())));
    return endpoints;
  }

  ChallengeSettings matrixEngine() {
    return challenges.orElse(new ChallengeSettings("auto", 0));
  }

  boolean multipliesOnCpu() {
    return matrixEngine().engine().matches("(?i)java|onnx");
  }

  boolean sellsMatricesOn(int gpu) {
    return offer.exactWork() && !multipliesOnCpu() && matrixEngine().card() == gpu;
  }

  GpuPlan gpuPlan(Gpu gpu) {
    return new GpuPlan(gpu.uuids(), containers.flatMap(AgentContainers.Choice::gpus));
  }

  /** The models that the agent does not load on demand. */
  List<InferenceConfig.Model> fixedModels() {
    return configuredModels().stream().filter(model -> model.placement().isEmpty()).toList();
  }

  List<InferenceConfig.Model> configuredModels() {
    return inference.map(section -> section.resolve().models()).orElse(List.of());
  }

  PullRules pullRules() {
    return registries.orElse(RegistrySettings.ANY).rules(System.getenv());
  }

  OfferTerms offerTerms() {
    return new OfferTerms(
        Keccak.hashUtf8(deviceClass),
        offer.price(),
        offer.durationMinS(),
        offer.durationMaxS(),
        offer.volumeMax(),
        offer.concurrentMax(),
        offer.regions(),
        grades(),
        offer.ttlS(),
        Offer.FIXED,
        offer.pricePerSecond(),
        offer.pricePerRequest());
  }

  /** The grades for which this machine can produce evidence. */
  private int grades() {
    return Grade.SAMPLED.bit()
        | (offer.exactWork() ? Grade.PROVED.bit() : 0)
        | (tee.isPresent() ? Grade.ATTESTED.bit() : 0)
        | (containers.isPresent() ? Grade.ACCEPTED.bit() | Grade.REPLICATED.bit() : 0);
  }
}
