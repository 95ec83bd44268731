package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.springframework.util.FileSystemUtils;

/**
 * A story's turn on one chain, committee and coordinator that several stories use. It brings its
 * own providers and gets a new consumer wallet. Its class needs the tag {@code shared}, so that the
 * runner runs all such classes in a row. A story that moves the chain's time needs its own network.
 */
public record SharedNetwork(Devnet devnet, List<ProviderSetup> providers) implements AutoCloseable {
  /** The device class that the oracles challenge. */
  static final String CHALLENGED = "cpu/challenged";

  private static Devnet running;

  /** Starts these providers, whose names no other story may use. */
  static SharedNetwork join(List<ProviderSetup> providers) throws IOException {
    if (running == null) {
      running = start();
    }
    Files.delete(running.layout().keyFile("consumer"));
    FileSystemUtils.deleteRecursively(running.layout().orders());
    running.addProviders(providers, List.of(running.consumer().address()));
    return new SharedNetwork(running, providers);
  }

  private static Devnet start() throws IOException {
    // Its agent never starts. The oracles' configuration follows from it.
    ProviderSetup template =
        ProviderSetup.honest("template", CHALLENGED, BigInteger.ONE, 1)
            .withChallenges()
            .withSimulatedTee();
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    Devnet devnet =
        Devnet.prepare(
            StoryChain.kind(),
            Files.createTempDirectory("assay-shared"),
            List.of(template),
            progress);
    RoleSettings.set(devnet.layout().coordinatorConfig(), Map.of("acceptWindowS", 120));
    RoleSettings.pollAsByDefault(devnet);
    devnet.startServices(true);
    return devnet;
  }

  @Override
  public void close() throws IOException {
    // An offer outlives its agent, unless the agent is drained.
    for (ProviderSetup provider : providers) {
      Files.createFile(devnet.layout().agent(provider.name()).resolve("data/draining"));
    }
    URI network = devnet.coordinatorUrl().resolve("/v1/network");
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(30), 1 << 20)) {
      Steps.polling("the end of the story's offers")
          .until(() ->
              Json.mapper()
                  .readTree(http.get(network).body().toArray())
                  .required("offers")
                  .isEmpty());
    } finally {
      providers.forEach(provider -> devnet.stopAgent(provider.name()));
    }
  }

  static void stop() {
    if (running != null) {
      running.close();
      FileSystemUtils.deleteRecursively(running.layout().folder().toFile());
      running = null;
    }
  }
}
