package network.assay.testchain.devnet;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;

/** The providers of {@code assay devnet up} in this folder, and their containers' state. */
record DevnetProviders(Path folder) {
  /** A replicated job needs three providers by default. */
  private static final List<String> CONTAINER_HOSTS = List.of("two", "three", "four");

  /** Of a container, in token base units: 0.36 an hour. */
  private static final BigInteger PER_SECOND = BigInteger.valueOf(100);

  /** One dollar: enough for the base audit rate. */
  private static final long RESERVE = 1_000_000;

  /**
   * Two providers, or four if there are images to run. Only the second is measured, and has the
   * simulated TEE.
   */
  List<ProviderSetup> setups(Optional<Path> images, boolean simulatedTee) {
    List<ProviderSetup> providers = new ArrayList<>();
    providers.add(
        priced("one", 800_000)
            .withExactWork()
            .selling(TokenSales.honest().established(5, RESERVE)));
    if (images.isEmpty()) {
      providers.add(priced("two", 900_000));
    } else {
      CONTAINER_HOSTS.forEach(name -> providers.add(containerHost(name, images.get())));
    }
    providers.set(1, providers.get(1).withMeasurements());
    if (simulatedTee) {
      providers.set(1, providers.get(1).withSimulatedTee());
    }
    return providers;
  }

  private ProviderSetup containerHost(String name, Path images) {
    var strict =
        new ProviderSetup.ContainerSetup("auto", state(name), images, Optional.of(PER_SECOND));
    ProviderSetup.ContainerSetup setup = strict;
    if (Sandboxes.hasPodman()) {
      setup = Sandboxes.rentalsUnfit().isEmpty() ? strict.renting(Map.of()) : strict.writable();
    }
    return priced(name, 900_000).withContainers(setup);
  }

  private static ProviderSetup priced(String name, long price) {
    return ProviderSetup.honest(name, "cpu-x86-64", BigInteger.valueOf(price), 2);
  }

  /** Fails with the reason if this machine cannot run containers. */
  void requireSandbox(Path images) throws IOException, InterruptedException {
    if (!Files.isDirectory(images)) {
      throw new DevnetException("--images needs a folder of OCI layouts, not " + images + ".");
    }
    Optional<String> unfit = Sandboxes.byName("auto", home(CONTAINER_HOSTS.getFirst())).unfit();
    if (unfit.isPresent()) {
      throw new DevnetException("--images: no container can run here: " + unfit.get());
    }
  }

  /** Removes what containers left outside of the folder, or mounted in it. */
  void removeContainers() throws IOException, InterruptedException {
    for (String name : Stream.concat(CONTAINER_HOSTS.stream(), Stream.of("worker")).toList()) {
      if (Files.isDirectory(state(name))) {
        DevnetPrograms.removeSandbox(state(name));
      }
    }
    new NatNetwork(folder).close();
  }

  private ContainerHome home(String name) throws IOException {
    return ContainerHome.open(
        state(name), List.of(), DevnetFiles.IMAGE_BYTES_MAX, DevnetFiles.IMAGE_BYTES_MAX);
  }

  /** The first has no suffix, so that {@code down} also cleans up after the first release. */
  private Path state(String name) {
    return folder.resolve(
        name.equals(CONTAINER_HOSTS.getFirst()) ? "containers" : "containers-" + name);
  }
}
