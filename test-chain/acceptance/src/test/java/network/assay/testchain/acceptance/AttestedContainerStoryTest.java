package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.state;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.Ports;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Receipt;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real containers at grade attested, on a whole network whose TEE is simulated. */
@Tag("integration")
@Tag("deep")
class AttestedContainerStoryTest {
  private static final BigInteger PRICE = BigInteger.valueOf(500_000);
  private static final String HONEST = "honest";
  private static final String WITHHOLDER = "withholder";
  private static final String PLAIN = "plain";
  private static final String SCRIPT = "echo attested >/assay/out/word";

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @TempDir Path folder;
  private String image = "";

  /** Shows its evidence to the oracles, but never gives the coordinator the result. */
  private static Ports withholding(Ports ports) {
    return ports.withCoordinator(
        (Coordinator)
            Proxy.newProxyInstance(
                Coordinator.class.getClassLoader(),
                new Class<?>[] {Coordinator.class},
                (_, method, arguments) -> {
                  try {
                    return method.getName().equals("deliver")
                        ? null
                        : method.invoke(ports.coordinator(), arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                }));
  }

  private ProviderSetup withSandbox(ProviderSetup provider) {
    return provider.withContainers(
        new ProviderSetup.ContainerSetup(
            "bubblewrap", folder.resolve(provider.name()), folder.resolve("images")));
  }

  private ContainerHome home(String provider) throws IOException {
    return ContainerHome.open(folder.resolve(provider), List.of(), 64L << 20, 256L << 20);
  }

  @Test
  @Timeout(1_200)
  void aContainerIsPaidOnItsQuote() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    image = TestImage.busybox(folder.resolve("images/busybox")).text();
    Optional<String> unfit = Sandboxes.byName("bubblewrap", home(HONEST)).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    List<ProviderSetup> providers =
        Stream.of(
                ProviderSetup.honest(HONEST, HONEST, PRICE, 2).withSimulatedTee(),
                new ProviderSetup(
                        WITHHOLDER, WITHHOLDER, PRICE, 2, AttestedContainerStoryTest::withholding)
                    .withSimulatedTee(),
                ProviderSetup.honest(PLAIN, PLAIN, PRICE, 2))
            .map(this::withSandbox)
            .toList();
    try (Devnet devnet =
            Devnet.start(StoryChain.kind(), folder.resolve("net"), providers, progress);
        ConsumerClient consumer = devnet.consumerClient()) {
      for (String provider : List.of(HONEST, WITHHOLDER)) {
        until("an attested offer", () -> quoted(consumer, request(provider, image).attested()));
      }
      until("a plain offer", () -> quoted(consumer, request(PLAIN, image)));
      assertThat(quoted(consumer, request(PLAIN, image).attested())).isFalse();

      theCommandLineGetsItsResult(devnet);
      aWithheldResultComesFromTheOracles(devnet, consumer);
      aSwappedImageIsRefunded(devnet, consumer);
    } finally {
      for (ProviderSetup provider : providers) {
        Sandboxes.removeTraces(home(provider.name()));
      }
    }
  }

  private void theCommandLineGetsItsResult(Devnet devnet) throws IOException {
    Path out = Files.createDirectories(folder.resolve("out"));
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--grade=attested",
                "--class=" + HONEST,
                "--image=" + image,
                "--max-price=1",
                "--out=" + out,
                "--coordinator=" + devnet.coordinatorUrl(),
                "--deployment=" + devnet.layout().deployment(),
                "--key=" + devnet.layout().keyFile("consumer"),
                "--orders=" + devnet.layout().orders()));
    words.addAll(List.of("--", "/bin/sh", "-c", SCRIPT));
    StringWriter said = new StringWriter();
    PrintWriter to = new PrintWriter(said, true);
    int code = ConsumerCommand.execute(to, to, words.toArray(String[]::new));
    progress.say(said.toString());
    assertThat(code).as(said.toString()).isZero();
    try (Stream<Path> files = Files.walk(out)) {
      assertThat(files.filter(file -> file.endsWith("word")).findFirst().orElseThrow())
          .hasContent("attested");
    }
  }

  /** This consumer signs nothing after its order. */
  private void aWithheldResultComesFromTheOracles(Devnet devnet, ConsumerClient consumer)
      throws Exception {
    var order = consumer.submit(consumer.quote(request(WITHHOLDER, image).attested())).orderHash();
    until("FINAL", () -> state(devnet, JobIds.of(order, 1)) == JobState.FINAL);
    until("the result", () -> consumer.result(order.hex()).isPresent());
    assertThat(consumer.result(order.hex()).orElseThrow().container().orElseThrow().files())
        .containsEntry("word", "attested\n".getBytes(UTF_8));
    assertThat(consumer.status(order.hex()).newest().paid()).isEqualTo(PRICE.toString());
    Receipt receipt = consumer.receipt(order.hex()).orElseThrow();
    assertThat(CheckedReceipt.accepted(devnet, "attested-container", receipt))
        .contains("ATTESTED: a TEE ran image " + image, "attested: evidence");
  }

  /** The host changes one byte of a layer in the image folder, which is outside the TEE. */
  private void aSwappedImageIsRefunded(Devnet devnet, ConsumerClient consumer) throws Exception {
    Path layout = folder.resolve("images/swapped");
    String swapped = TestImage.padded(layout, 1).text();
    try (Stream<Path> blobs = Files.list(layout.resolve("blobs/sha256"))) {
      Path layer =
          blobs.max(Comparator.comparingLong(blob -> blob.toFile().length())).orElseThrow();
      byte[] bytes = Files.readAllBytes(layer);
      bytes[bytes.length / 2] ^= 1;
      Files.write(layer, bytes);
    }
    JobRequest request = request(HONEST, swapped).attested().triedAtMost(1);
    var order = consumer.submit(consumer.quote(request)).orderHash();
    until("the refund", () -> state(devnet, JobIds.of(order, 1)) == JobState.REFUNDED);
    until("the reason", () -> consumer.status(order.hex()).newest().lastNote().contains("IMAGE_"));
  }

  private static JobRequest request(String deviceClass, String image) {
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/sh", "-c", SCRIPT),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("word", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 128L << 20, 64, 16L << 20, 100, 60_000, 1_000));
    return JobRequest.ofContainer(job, new TreeMap<>(), PRICE)
        .onClass(Keccak.hashUtf8(deviceClass));
  }
}
