package network.assay.testchain.bench.jobs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.service.Json;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import tools.jackson.databind.node.ObjectNode;

/**
 * Measures the time from a consumer's submission to the container's first instruction. The
 * container first prints the machine's uptime, which is compared with the uptime at submission.
 */
final class ContainerStarts {
  private static final String NAME = "boxes";
  private static final int WARMING = 3;

  /** The timeout for a job's result. It allows for an image or input of several gigabytes. */
  private static final Duration RESULT_TIMEOUT = Duration.ofMinutes(10);

  private ContainerStarts() {}

  /**
   * Sorted times since the submission, in ms.
   *
   * @param accepted until the job is RUNNING on chain
   * @param begun until the consumer's program runs
   */
  record Measured(List<Long> accepted, List<Long> begun) {}

  @FunctionalInterface
  interface Measurement<T> {
    T run(ConsumerClient consumer, String image) throws IOException;
  }

  /** Measures warm starts, in which the image is cached and the agent has already run jobs. */
  static Measured warm(String engine, Path folder, int jobs, Progress progress)
      throws IOException, InterruptedException {
    return onNetwork(
        engine, folder, 0, progress, (consumer, image) -> measure(consumer, image, jobs));
  }

  /**
   * Runs a measurement on a new network.
   *
   * @param largeBytes the padding of the image, and the input size that the provider must accept
   */
  static <T> T onNetwork(
      String engine, Path folder, long largeBytes, Progress progress, Measurement<T> measurement)
      throws IOException, InterruptedException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.padded(images.resolve("busybox"), largeBytes).text();
    ContainerHome home =
        ContainerHome.open(folder.resolve("boxes"), List.of(images), 64L << 20, 256L << 20);
    Optional<String> unfit = Sandboxes.byName(engine, home).unfit();
    if (unfit.isPresent()) {
      throw new DevnetException(engine + " cannot be measured here: " + unfit.get());
    }
    ProviderSetup provider =
        ProviderSetup.honest(NAME, "cpu/boxes", LiveJobs.CHEAP, 8)
            .withContainers(new ProviderSetup.ContainerSetup(engine, home.state(), images));
    try (Devnet devnet =
        Devnet.prepare(
            TestChain::startInstant, folder.resolve("net"), List.of(provider), progress)) {
      raiseLimits(devnet.layout().agentConfig(NAME), 2 * largeBytes + (256L << 20));
      devnet.startRoles(true);
      try (ConsumerClient consumer = devnet.consumerClient()) {
        LiveJobs.awaitPrice(consumer, request(image), LiveJobs.CHEAP);
        return measurement.run(consumer, image);
      }
    } finally {
      drop(engine, home);
    }
  }

  private static void raiseLimits(Path agentConfig, long bytes) throws IOException {
    ObjectNode config = (ObjectNode) Json.mapper().readTree(Files.readString(agentConfig));
    ObjectNode containers = config.withObjectProperty("containers");
    containers.put("imageBytesMax", bytes).put("cacheBytesMax", bytes);
    containers.withObjectProperty("most").put("diskBytes", bytes);
    Files.writeString(agentConfig, Json.writePretty(config));
  }

  static void drop(String engine, ContainerHome home) throws IOException, InterruptedException {
    try {
      if (engine.equals("podman")) {
        Sandboxes.dropImages(home);
      }
    } catch (SandboxException e) {
      throw new DevnetException(String.valueOf(e.getMessage()), e);
    } finally {
      Sandboxes.removeTraces(home);
    }
  }

  static Measured measure(ConsumerClient consumer, String image, int jobs) throws IOException {
    JobRequest request = request(image);
    List<Long> accepted = new ArrayList<>();
    List<Long> begun = new ArrayList<>();
    for (int i = 0; i < jobs + WARMING; i++) {
      ConsumerClient.Quote quote = consumer.quote(request);
      long fromMs = uptimeMs(Files.readString(Path.of("/proc/uptime")));
      long began = System.nanoTime();
      String order = consumer.submit(quote).orderHash().hex();
      LiveJobs.awaitState(consumer, order, LiveJobs.BEGUN, 1);
      long running = (System.nanoTime() - began) / 1_000_000;
      finish(consumer, order);
      if (i >= WARMING) {
        accepted.add(running);
        begun.add(saidMs(consumer, order) - fromMs);
      }
    }
    Collections.sort(accepted);
    Collections.sort(begun);
    return new Measured(accepted, begun);
  }

  /**
   * Waits for the result, accepts it, and waits until the job is REPORTED. It does not wait for
   * FINAL, because an idle chain mines no blocks and so its time does not advance.
   */
  static void finish(ConsumerClient consumer, String order) {
    long until = System.nanoTime() + RESULT_TIMEOUT.toNanos();
    while (!consumer.status(order).newest().hasResult()) {
      if (System.nanoTime() > until) {
        throw new DevnetException("no result: " + consumer.status(order));
      }
      Sleep.millis(50);
    }
    var _ = consumer.accept(order, consumer.status(order).newest().jobId());
    LiveJobs.awaitState(consumer, order, Set.of("REPORTED", "FINAL"), 1);
  }

  private static long saidMs(ConsumerClient consumer, String order) {
    List<String> lines = new ArrayList<>();
    consumer.live(
        order,
        false,
        line -> {
          if (line.kind().equals("stdout")) {
            lines.add(line.text());
          }
        });
    if (lines.isEmpty()) {
      throw new DevnetException("the container of order " + order + " did not say when it began");
    }
    return uptimeMs(lines.getFirst());
  }

  /** Converts the first number of /proc/uptime, which has a resolution of 10 ms, to ms. */
  private static long uptimeMs(String text) {
    return Math.round(1_000 * Double.parseDouble(text.substring(0, text.indexOf(' '))));
  }

  static JobRequest request(String image) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "some words".getBytes(StandardCharsets.UTF_8));
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/sh", "-c", "cat /proc/uptime; wc -w </assay/in/text >/assay/out/words"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("words", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 64L << 20, 32, 16L << 20, 100, 20_000, 1 << 16));
    return JobRequest.ofContainer(job, files, LiveJobs.CHEAP);
  }
}
