package network.assay.testchain.bench.pay;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;

/** Measures paid sessions on a full network: throughput, latency and misbehaving clients. */
final class PayBench {
  private static final int SESSIONS = 4;

  /** The number of concurrent requests per session. */
  private static final int WINDOW = 12;

  private static final int ONE_BY_ONE = 2_000;

  /** The number of requests per session in one round. */
  private static final int AT_ONCE = 4_000;

  /** The number of rounds. Only the last is reported as throughput; the others warm up the JVM. */
  private static final int ROUNDS = 3;

  private final Path folder;
  private final int payments;
  private final PrintWriter err;
  private final Map<String, Long> figures = new TreeMap<>();

  PayBench(Path folder, int payments, PrintWriter err) {
    this.folder = folder;
    this.payments = payments;
    this.err = err;
  }

  BenchReport run() throws Exception {
    ProviderSetup provider =
        new ProviderSetup(
            "trivial",
            "cpu-x86-64",
            BigInteger.valueOf(20_000),
            4,
            ports -> ports.withRuntime(new TrivialModel()));
    try (Devnet devnet = Devnet.startInstant(folder, List.of(provider), new Progress(err));
        HttpClient http = HttpClient.newHttpClient()) {
      List<Wallet> wallets = new ArrayList<>();
      for (int i = 0; i < SESSIONS; i++) {
        wallets.add(open(devnet, http));
      }
      Address coordinator = devnet.layout().key("coordinator").address();
      long before = transactions(devnet, coordinator);
      for (int round = 0; round < ROUNDS; round++) {
        atOnce(wallets, 2 + round * AT_ONCE);
      }
      oneByOne(wallets.getFirst());
      figures.put("requests.transactions", transactions(devnet, coordinator) - before);
      new HostileClients(http, devnet.coordinatorUrl(), wallets, payments, figures)
          .run(1 + ONE_BY_ONE, 1 + ROUNDS * AT_ONCE);
    }
    return report();
  }

  private static long transactions(Devnet devnet, Address account) {
    return devnet.rpc().read("the nonce", node -> node.nonceLatest(account.hex()));
  }

  /** Opens a session with retries, because the agents may still be starting. */
  private static Wallet open(Devnet devnet, HttpClient http) throws Exception {
    long until = System.nanoTime() + Duration.ofSeconds(90).toNanos();
    while (true) {
      try {
        return Wallet.open(
            http,
            devnet.coordinatorUrl(),
            devnet.contracts().deployment(),
            devnet.consumer(),
            1_000_000);
      } catch (DevnetException notYet) {
        if (System.nanoTime() > until) {
          throw notYet;
        }
        Thread.sleep(200);
      }
    }
  }

  private void oneByOne(Wallet wallet) throws Exception {
    List<Long> payUs = new ArrayList<>();
    List<Long> wholeUs = new ArrayList<>();
    int first = 2 + ROUNDS * AT_ONCE;
    for (int n = first; n < first + ONE_BY_ONE; n++) {
      String payment = wallet.payment(n);
      long began = System.nanoTime();
      HttpResponse<String> answer = served(wallet.send(payment));
      wholeUs.add((System.nanoTime() - began) / 1_000);
      payUs.add(payUs(answer));
    }
    Collections.sort(payUs);
    Collections.sort(wholeUs);
    figures.put("request.p50.us", at(wholeUs, 50));
    figures.put("request.p99.us", at(wholeUs, 99));
    figures.put("payment.p50.us", at(payUs, 50));
    figures.put("payment.p99.us", at(payUs, 99));
  }

  private static long at(List<Long> sorted, int percent) {
    return sorted.get(Math.min(sorted.size() - 1, sorted.size() * percent / 100));
  }

  /** Returns the time spent on the payment, from the response's Server-Timing header. */
  private static long payUs(HttpResponse<String> answer) {
    String timing = answer.headers().firstValue("Server-Timing").orElseThrow();
    String ms = timing.substring(timing.indexOf("dur=") + 4, timing.indexOf(','));
    return Math.round(Double.parseDouble(ms) * 1_000);
  }

  private static HttpResponse<String> served(HttpResponse<String> answer) {
    if (answer.statusCode() != 200) {
      throw new DevnetException("expected 200, got " + answer.statusCode() + ": " + answer.body());
    }
    return answer;
  }

  /** Measures throughput. Payments are signed beforehand, so that signing is not measured. */
  private void atOnce(List<Wallet> wallets, int first) throws Exception {
    List<List<String>> signed = new ArrayList<>();
    for (Wallet wallet : wallets) {
      List<String> each = new ArrayList<>();
      for (int n = first; n < first + AT_ONCE; n++) {
        each.add(wallet.payment(n));
      }
      signed.add(each);
    }
    long began = System.nanoTime();
    long beganCpu = processorNs();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> all = new ArrayList<>();
      for (int i = 0; i < wallets.size(); i++) {
        Wallet wallet = wallets.get(i);
        List<String> mine = signed.get(i);
        AtomicInteger next = new AtomicInteger();
        for (int thread = 0; thread < WINDOW; thread++) {
          all.add(
              threads.submit(() -> {
                for (int n = next.getAndIncrement(); n < mine.size(); n = next.getAndIncrement()) {
                  var _ = served(wallet.send(mine.get(n)));
                }
                return true;
              }));
        }
      }
      for (Future<Boolean> each : all) {
        var _ = each.get();
      }
    }
    long ms = (System.nanoTime() - began) / 1_000_000;
    long requests = (long) AT_ONCE * wallets.size();
    figures.put("requests.perSecond", requests * 1_000 / ms);
    figures.putIfAbsent("requests.cold.perSecond", requests * 1_000 / ms);
    figures.put("request.processor.us", (processorNs() - beganCpu) / 1_000 / requests);
  }

  /**
   * Returns the CPU time of this process, which runs the clients, coordinator, agent and oracles.
   * On a shared machine, it is more reliable than the requests per second.
   */
  private static long processorNs() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  private BenchReport report() {
    List<Goal> goals =
        List.of(
            Goal.atMost(
                "a payment's part of a request, p50",
                Estimate.timed((double) figures.getOrDefault("payment.p50.us", Long.MAX_VALUE)),
                2_000,
                "µs"),
            Goal.atLeast(
                "paid requests a second, trivial model",
                Estimate.timed((double) figures.getOrDefault("requests.perSecond", 0L)),
                1_000,
                "1/s"),
            Goal.atMost(
                "transactions for all these requests",
                figures.getOrDefault("requests.transactions", Long.MAX_VALUE),
                0,
                "transactions"),
            Goal.atMost(
                "double charges under hostile clients",
                figures.getOrDefault("hostile.doubleCharges", Long.MAX_VALUE),
                0,
                "payments"),
            Goal.atMost(
                "free rides under hostile clients",
                figures.getOrDefault("hostile.freeRides", Long.MAX_VALUE),
                0,
                "requests"));
    return new BenchReport(
        "pay",
        BenchReport.machine(
            Map.of(
                "clients",
                "on the same machine, as are chain, oracles, database and agent; they sign before",
                "warm-up",
                (ROUNDS - 1) * AT_ONCE * SESSIONS + " requests before those that count")),
        Map.of("x402", "2"),
        figures,
        Map.of("x402 exact", "one chain settlement per request"),
        goals);
  }
}
