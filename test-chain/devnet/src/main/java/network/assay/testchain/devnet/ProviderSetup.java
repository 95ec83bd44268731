package network.assay.testchain.devnet;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Ports;

/**
 * One provider of a development network.
 *
 * @param name of its folder and in tables
 * @param deviceClass name of the class that it claims
 * @param price of a job, token base units
 * @param concurrentMax jobs at once
 * @param ports what a dishonest or broken one does differently; identity for an honest one
 * @param simulatesTee whether it offers ATTESTED with the simulator, whose root this network's
 *     oracles then believe
 * @param containers where it takes containers of strangers, and which images it has
 * @param answersChallenges whether the oracles challenge its class, and it answers by its processor
 * @param exactWork whether it multiplies matrices and trains networks, too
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
   * Containers of one provider.
   *
   * @param engine podman, bubblewrap or auto
   * @param state a folder that others may pass
   * @param images folder of OCI layouts
   * @param pricePerSecond of containers that are paid so, token base units; empty: none are
   */
  public record ContainerSetup(
      String engine,
      Path state,
      Path images,
      Optional<BigInteger> pricePerSecond,
      boolean trustConsumers,
      Map<String, Object> optIns) {
    /** With the strict sandbox alone. */
    public ContainerSetup(
        String engine,
        Path state,
        Path images,
        Optional<BigInteger> pricePerSecond,
        boolean trustConsumers) {
      this(engine, state, images, pricePerSecond, trustConsumers, Map.of());
    }

    /**
     * With podman, a writable root, outgoing traffic and rentals.
     *
     * @param openNetwork the section of that name in agent.json
     */
    public ContainerSetup renting(Map<String, Object> openNetwork) {
      Map<String, Object> all = Map.of("writableRoot", true, "openNetwork", openNetwork);
      return new ContainerSetup("podman", state, images, pricePerSecond, trustConsumers, all);
    }

    /** With podman and a writable root. */
    public ContainerSetup writable() {
      return new ContainerSetup(
          "podman", state, images, pricePerSecond, trustConsumers, Map.of("writableRoot", true));
    }

    /** Of a provider that also takes payment on acceptance. */
    public ContainerSetup(
        String engine, Path state, Path images, Optional<BigInteger> pricePerSecond) {
      this(engine, state, images, pricePerSecond, true);
    }

    /** At the provider's fixed price alone. */
    public ContainerSetup(String engine, Path state, Path images) {
      this(engine, state, images, Optional.empty());
    }
  }

  /** One without trusted hardware. */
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

  /** One that does what it says. */
  public static ProviderSetup honest(
      String name, String deviceClass, BigInteger price, int concurrentMax) {
    return new ProviderSetup(name, deviceClass, price, concurrentMax, ports -> ports);
  }

  /** The same with a simulated TEE. */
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

  /** The same taking containers, too. */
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

  /** The same answering GPU challenges. */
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

  /** The same taking matrix work and trainings, too. */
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

  /** The same selling open-weight models by the token, too. */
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

  /** A copy whose connection the oracles measure. */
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
