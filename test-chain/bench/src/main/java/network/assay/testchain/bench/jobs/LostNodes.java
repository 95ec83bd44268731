package network.assay.testchain.bench.jobs;

import static network.assay.testchain.bench.jobs.LiveJobs.BEGUN;
import static network.assay.testchain.bench.jobs.LiveJobs.CHEAP;
import static network.assay.testchain.bench.jobs.LiveJobs.DEAR;
import static network.assay.testchain.bench.jobs.LiveJobs.SHORT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Dishonesty;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.fixtures.TestJvm;

/**
 * Measures how long a job takes to run elsewhere after its device is lost, on a chain with one
 * block a second. There are three cases, depending on the state of the payment:
 *
 * <ul>
 *   <li>Not yet paid: the first device that is asked hangs, and another gets the order.
 *   <li>Paid and assigned on chain: the job cannot be reassigned before its acceptWindowS ends.
 *   <li>Accepted and running: the escrow is locked until runUntil. The consumer's client therefore
 *       pays for a second order automatically, and the first order is refunded later.
 * </ul>
 */
final class LostNodes implements AutoCloseable {
  private static final String HANGING = "cpu/hanging";
  private static final String MUTE = "cpu/mute";
  private static final String DYING = "cpu/dying";
  private static final Set<String> REPORTED = Set.of("REPORTED", "FINAL");

  private final Devnet devnet;
  private final ConsumerClient consumer;

  LostNodes(Path folder, Progress progress) {
    List<ProviderSetup> providers =
        List.of(
            // Each of the three cases has a provider that fails, and a fallback provider. A retry
            // within one order must not cost more, so the fallback is cheaper in the first two
            // cases.
            new ProviderSetup("silent", HANGING, DEAR, 16, Dishonesty.neverAnswers()),
            ProviderSetup.honest("other", HANGING, CHEAP, 4),
            new ProviderSetup("mute", MUTE, DEAR, 16, Dishonesty.neverAnswers()),
            ProviderSetup.honest("helper", MUTE, CHEAP, 4),
            ProviderSetup.honest("victim", DYING, CHEAP, 4),
            ProviderSetup.honest("rescuer", DYING, DEAR, 4));
    this.devnet = Devnet.start(TestChain.Kind.ANVIL, folder, providers, progress);
    this.consumer = devnet.consumerClient();
  }

  /** Measures the time from submission to RUNNING when the first device asked hangs. */
  List<Long> askedMs(int jobs) {
    List<Long> times = new ArrayList<>();
    JobRequest request = LiveJobs.request(HANGING, SHORT);
    for (int i = 0; i < jobs; i++) {
      devnet.stopAgent("other"); // so that the unresponsive provider is asked first
      LiveJobs.awaitPrice(consumer, request, DEAR);
      ConsumerClient.Quote quote = consumer.quote(request);
      devnet.startAgent("other");
      awaitOffer("other");
      long began = System.nanoTime();
      String order = consumer.submit(quote).orderHash().hex();
      LiveJobs.awaitState(consumer, order, BEGUN, 1);
      times.add(ms(began));
      LiveJobs.awaitState(consumer, order, REPORTED, 1);
    }
    return sorted(times);
  }

  private void awaitOffer(String name) {
    long until = System.nanoTime() + LiveJobs.LIMIT.toNanos();
    while (devnet.agentStatus(name).idle().because().startsWith("no offer")) {
      if (System.nanoTime() > until) {
        throw new DevnetException(name + " makes no offer");
      }
      Sleep.millis(20);
    }
  }

  /** Measures the time from assignment to RUNNING on another device, accept window included. */
  List<Long> assignedMs(int jobs) {
    List<Long> times = new ArrayList<>();
    JobRequest request = LiveJobs.request(MUTE, SHORT);
    for (int i = 0; i < jobs; i++) {
      LiveJobs.awaitPrice(consumer, request, CHEAP);
      devnet.stopAgent("helper"); // so that the unresponsive provider gets the job
      LiveJobs.awaitPrice(consumer, request, DEAR);
      String order = consumer.submit(consumer.quote(request)).orderHash().hex();
      LiveJobs.awaitState(consumer, order, Set.of("ASSIGNED"), 1);
      long began = System.nanoTime();
      devnet.startAgent("helper");
      LiveJobs.awaitState(consumer, order, BEGUN, 2);
      times.add(ms(began));
      LiveJobs.awaitState(consumer, order, REPORTED, 2);
    }
    return sorted(times);
  }

  /**
   * Measures the time from kill -9 of a job's agent to RUNNING on another device, while the
   * consumer only waits for the result.
   */
  List<Long> killedMs(int jobs) {
    List<Long> times = new ArrayList<>();
    JobRequest request = LiveJobs.request(DYING, longText()).inAllAtMost(CHEAP.add(DEAR));
    devnet.stopAgent("victim");
    for (int i = 0; i < jobs; i++) {
      Process victim = spawn("victim");
      try {
        LiveJobs.awaitPrice(consumer, request, CHEAP);
        String lost = consumer.submit(consumer.quote(request)).orderHash().hex();
        LiveJobs.awaitState(consumer, lost, Set.of("RUNNING"), 1);
        long began = System.nanoTime();
        victim.destroyForcibly();
        times.add(elsewhereMs(lost, began));
      } finally {
        victim.destroyForcibly();
      }
    }
    return sorted(times);
  }

  private long elsewhereMs(String lost, long began) {
    List<Long> ran = new ArrayList<>();
    JobStatus result =
        consumer.awaitResult(
            lost,
            LiveJobs.LIMIT,
            status -> {
              if (!status.orderHash().equals(lost) && BEGUN.contains(status.state())) {
                ran.add(ms(began));
              }
            });
    if (ran.isEmpty() || !result.newest().isPaid()) {
      throw new DevnetException("the lost work was not done elsewhere: " + result);
    }
    return ran.getFirst();
  }

  /** Starts the agent in a separate process, as a provider would. */
  private Process spawn(String name) {
    Path config = devnet.layout().agentConfig(name);
    List<String> command = TestJvm.assay("agent");
    command.addAll(List.of("up", "--config", config.toString()));
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(config.resolveSibling("process.out").toFile())
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a text that takes several seconds to embed. */
  private static String longText() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 150; i++) {
      text.append("Paragraph ").append(i).append(" of a text that keeps a core busy for a while, ");
      text.append("so that whoever dies, dies in the middle of the work and not after it.\n\n");
    }
    return text.toString();
  }

  private static long ms(long beganNanos) {
    return (System.nanoTime() - beganNanos) / 1_000_000;
  }

  private static List<Long> sorted(List<Long> times) {
    Collections.sort(times);
    return times;
  }

  @Override
  public void close() {
    consumer.close();
    devnet.close();
  }
}
