package network.assay.testchain.devnet;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Ports;

/**
 * The configuration of one provider in a development network.
 *
 * @param name the name of its folder, also shown in tables
 * @param deviceClass the name of the device class that it claims
 * @param price the price of a job, in token base units
 * @param concurrentMax the maximum number of concurrent jobs
 * @param ports decorates the agent's dependencies to simulate misbehaviour; the identity function
 *     for an honest provider
 * @param simulatesTee whether it offers ATTESTED with the TEE simulator, whose root certificate
 *     this network's oracles then trust
 * @param containers its container settings, if it runs consumers' containers
 * @param answersChallenges whether it answers GPU challenges for its class, on the CPU
 * @param exactWork whether it also runs matrix and training jobs
 * @param tokens how it sells open-weight models, if it does
 * @param measured whether the oracles measure its uptime and bandwidth
 */
public record ProviderSetup(
    String name,
    String deviceClass,
    BigInteger price,
    int concurrentMax,
    UnaryOperator<Ports> ports,
    boolean simulatesTee,
    Optional<ContainerSetup> containers,
    boolean answersChallenges,
    boolean exactWork,
    Optional<TokenSales> tokens,
    boolean measured) {

  /**
   * The container settings of one provider.
   *
   * @param engine podman, bubblewrap or auto
   * @param state the state folder, which other users must be able to traverse
   * @param images a folder of OCI layouts
   * @param pricePerSecond in token base units; empty if it offers no metered containers
   */
  public record ContainerSetup(
      String engine,
      Path state,
      Path images,
      Optional<BigInteger> pricePerSecond,
      boolean trustConsumers,
      Map<String, Object> optIns) {
    /** Creates settings without opt-in features, so only the strict sandbox is offered. */
    public ContainerSetup(
        String engine,
        Path state,
        Path images,
        Optional<BigInteger> pricePerSecond,
        boolean trustConsumers) {
      this(engine, state, images, pricePerSecond, trustConsumers, Map.of());
    }

    /**
     * Returns a copy with podman, a writable root, outgoing traffic and rentals.
     *
     * @param openNetwork the section of that name in agent.json
     */
    public ContainerSetup renting(Map<String, Object> openNetwork) {
      Map<String, Object> all = Map.of("writableRoot", true, "openNetwork", openNetwork);
      return new ContainerSetup("podman", state, images, pricePerSecond, trustConsumers, all);
    }

    public ContainerSetup writable() {
      return new ContainerSetup(
          "podman", state, images, pricePerSecond, trustConsumers, Map.of("writableRoot", true));
    }

    /** Creates settings that trust consumers: jobs are paid when the consumer accepts them. */
    public ContainerSetup(
        String engine, Path state, Path images, Optional<BigInteger> pricePerSecond) {
      this(engine, state, images, pricePerSecond, true);
    }

    /** Creates settings for fixed-price jobs only. */
    public ContainerSetup(String engine, Path state, Path images) {
      this(engine, state, images, Optional.empty());
    }
  }

  /** Creates a provider without a TEE or any other optional feature. */
  public ProviderSetup(
      String name,
      String deviceClass,
      BigInteger price,
      int concurrentMax,
      UnaryOperator<Ports> ports) {
    this(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        false,
        Optional.empty(),
        false,
        false,
        Optional.empty(),
        false);
  }

  public static ProviderSetup honest(
      String name, String deviceClass, BigInteger price, int concurrentMax) {
    return new ProviderSetup(name, deviceClass, price, concurrentMax, ports -> ports);
  }

  public ProviderSetup withSimulatedTee() {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        true,
        containers,
        answersChallenges,
        exactWork,
        tokens,
        measured);
  }

  public ProviderSetup withContainers(ContainerSetup setup) {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        simulatesTee,
        Optional.of(setup),
        answersChallenges,
        exactWork,
        tokens,
        measured);
  }

  public ProviderSetup withChallenges() {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        simulatesTee,
        containers,
        true,
        exactWork,
        tokens,
        measured);
  }

  /** Returns a copy that also runs matrix and training jobs. */
  public ProviderSetup withExactWork() {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        simulatesTee,
        containers,
        answersChallenges,
        true,
        tokens,
        measured);
  }

  /** Returns a copy that also sells open-weight models by the token. */
  public ProviderSetup selling(TokenSales sales) {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        simulatesTee,
        containers,
        answersChallenges,
        exactWork,
        Optional.of(sales),
        measured);
  }

  /** Returns a copy whose uptime and bandwidth the oracles measure. */
  public ProviderSetup withMeasurements() {
    return new ProviderSetup(
        name,
        deviceClass,
        price,
        concurrentMax,
        ports,
        simulatesTee,
        containers,
        answersChallenges,
        exactWork,
        tokens,
        true);
  }
}
