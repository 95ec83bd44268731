package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import network.assay.testchain.bench.inference.OpenAiLoad.Round;
import network.assay.testchain.bench.inference.OpenAiLoad.Sample;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;

/**
 * The whole committee's CPU time above idle, as a share of the provider's. It covers certification,
 * chain reads, re-runs and receipts. The number of re-runs is random, so it is reported too.
 */
final class CommitteeCost {
  private static final Duration IDLE = Duration.ofSeconds(15);
  private static final long GOAL_PPM = 30_000;

  private final BenchedNetwork network;
  private final Results results = Results.empty();

  CommitteeCost(BenchedNetwork network) {
    this.network = network;
  }

  Results results() {
    return results;
  }

  /**
   * Two windows of requested audits start every oracle's engine, which happens once in its life.
   */
  void warmUp() throws IOException, InterruptedException {
    for (int window = 0; window < 2; window++) {
      var _ = OpenAiLoad.run(2_000 + 4 * window, 4, 4, network.auditedProxy()::chat);
      var _ = network.awaitAudits();
    }
  }

  void singleChats(int count) throws IOException, InterruptedException {
    Estimate ppm = measure("single chats", count, 1, network.proxy()::chat, network::engineCpuNs);
    results
        .goals()
        .add(
            Goal.atMost(
                network.oracles() + " oracles: committee CPU over the provider's",
                ppm,
                GOAL_PPM,
                "ppm"));
  }

  void batchedChats(int count) throws IOException, InterruptedException {
    var _ = measure("4 concurrent chats", count, 4, network.proxy()::chat, network::engineCpuNs);
  }

  /**
   * ONNX Runtime runs inside this process, so the provider's CPU time is that of the whole process
   * above idle.
   */
  void embeddings(int count) throws IOException, InterruptedException {
    var _ = OpenAiLoad.run(0, 4, 1, network.auditedProxy()::embed);
    var _ = network.awaitAudits();
    var _ = measure("embeddings", count, 1, network.proxy()::embed, CommitteeCost::ownCpuNs);
  }

  private static long ownCpuNs() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private record Reading(long wallNs, long committeeNs, long providerNs) {
    Reading minus(Reading earlier) {
      return new Reading(
          wallNs - earlier.wallNs,
          committeeNs - earlier.committeeNs,
          providerNs - earlier.providerNs);
    }
  }

  private Reading read(LongSupplier provider) {
    return new Reading(System.nanoTime(), network.committeeCpuNs(), provider.getAsLong());
  }

  /** The idle rate is the lower of two quiet periods, because late re-runs can run into either. */
  private Estimate measure(
      String load, int count, int concurrency, IntFunction<Sample> request, LongSupplier provider)
      throws IOException, InterruptedException {
    Waiting.pause(IDLE); // Re-runs of earlier requests outlast their first result.
    Reading first = read(provider);
    Waiting.pause(IDLE);
    Reading start = read(provider);
    Round round = OpenAiLoad.run(0, count, concurrency, request);
    long reRuns = network.awaitAudits();
    Reading end = read(provider);
    Waiting.pause(IDLE);
    Reading busy = end.minus(start);
    Reading before = start.minus(first);
    Reading after = read(provider).minus(end);
    Reading idle = before.committeeNs() < after.committeeNs() ? before : after;
    double idleShare = (double) busy.wallNs() / idle.wallNs();
    double committeeNs = busy.committeeNs() - idleShare * idle.committeeNs();
    double providerNs = busy.providerNs() - idleShare * idle.providerNs();
    String name = network.oracles() + " oracles, " + load + ": ";
    results.figures().put(name + "responses", (long) count);
    results
        .figures()
        .put(
            name + "mean input tokens",
            round.samples().stream().mapToLong(Sample::inputTokens).sum() / count);
    results
        .figures()
        .put(
            name + "mean output tokens",
            round.samples().stream().mapToLong(Sample::outputTokens).sum() / count);
    results.figures().put(name + "re-runs", reRuns);
    results.figures().put(name + "provider CPU ms", Math.round(providerNs / 1e6));
    results.figures().put(name + "committee CPU ms above idle", Math.round(committeeNs / 1e6));
    results
        .figures()
        .put(
            name + "committee idle CPU ms, subtracted",
            Math.round(idleShare * idle.committeeNs() / 1e6));
    if (committeeNs < 0) {
      throw new DevnetException(
          name
              + "the idle periods cost more than the load. Repeat on a quiet machine, or raise --chats.");
    }
    // The idle rate varies, and so does the number of re-runs, by twice its square root.
    double idleNoiseNs = idleShare * (double) Math.abs(before.committeeNs() - after.committeeNs());
    double noiseNs = idleNoiseNs + 2 * committeeNs / Math.sqrt((double) Math.max(1, reRuns));
    Estimate ppm = new Estimate(committeeNs, noiseNs).times(1e6 / providerNs);
    results.figure(name + "committee over provider, ppm", ppm);
    return ppm;
  }
}
