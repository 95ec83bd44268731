package network.assay.testchain.bench.jobs;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;

/**
 * Runs whole jobs on a real network: a chain, four oracles, a coordinator, agents and a consumer.
 * The chain mines each transaction instantly, so that block time is not measured.
 */
final class LiveJobs {
  private static final String CLASS = "cpu-x86-64";
  static final String SHORT = "A passage to embed, short as passages are.";
  static final BigInteger CHEAP = BigInteger.valueOf(20_000);
  static final BigInteger DEAR = BigInteger.valueOf(30_000);
  static final Duration LIMIT = Duration.ofSeconds(90);
  static final Set<String> BEGUN =
      Set.of("RUNNING", "CHECKPOINTED", "COMMITTED", "REPORTED", "FINAL");

  private LiveJobs() {}

  /** Returns the sorted times in ms from submission until the coordinator reports RUNNING. */
  static List<Long> warmMs(Path folder, int jobs, Progress progress) {
    List<ProviderSetup> providers = List.of(ProviderSetup.honest("honest", CLASS, CHEAP, 8));
    try (Devnet devnet = Devnet.startInstant(folder, providers, progress);
        ConsumerClient consumer = devnet.consumerClient()) {
      JobRequest request = request(CLASS, SHORT);
      awaitPrice(consumer, request, CHEAP);
      List<Long> times = new ArrayList<>();
      for (int i = 0; i < jobs + 3; i++) {
        ConsumerClient.Quote quote = consumer.quote(request);
        long began = System.nanoTime();
        String order = consumer.submit(quote).orderHash().hex();
        awaitState(consumer, order, BEGUN, 1);
        if (i >= 3) { // the first three jobs are the warm-up
          times.add((System.nanoTime() - began) / 1_000_000);
        }
        awaitState(consumer, order, Set.of("REPORTED", "FINAL"), 1);
      }
      Collections.sort(times);
      return times;
    }
  }

  static JobRequest request(String deviceClass, String text) {
    return JobRequest.embeddings(
            text.getBytes(StandardCharsets.UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), DEAR)
        .onClass(Keccak.hashUtf8(deviceClass));
  }

  /** Waits until the request is quoted at this price, which shows that the offers are ready. */
  static void awaitPrice(ConsumerClient consumer, JobRequest request, BigInteger price) {
    long until = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        if (consumer.quote(request).price().equals(price)) {
          return;
        }
      } catch (ConsumerException notYet) {
        // The agents are still starting.
      }
      if (System.nanoTime() > until) {
        throw new DevnetException("no offer at " + price + " within " + LIMIT);
      }
      Sleep.millis(50);
    }
  }

  static void awaitState(ConsumerClient consumer, String order, Set<String> states, int attempt) {
    long until = System.nanoTime() + LIMIT.toNanos();
    JobStatus status = consumer.status(order);
    while (status.attempts().size() < attempt || !states.contains(status.newest().state())) {
      if (System.nanoTime() > until) {
        throw new DevnetException("expected " + states + " within " + LIMIT + ", got " + status);
      }
      Sleep.millis(3);
      status = consumer.status(order);
    }
  }
}
