package network.assay.testchain.bench.pay;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.protocol.JobIds;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Clients that send every payment several times, in random order, and abort some requests. The
 * sessions' totals at the coordinator are then compared with the expected totals.
 */
final class HostileClients {
  private static final int WINDOW = 24;

  private final HttpClient http;
  private final URI coordinator;
  private final List<Wallet> wallets;
  private final int payments;
  private final Map<String, Long> figures;
  private final AtomicLong sent = new AtomicLong();

  HostileClients(
      HttpClient http,
      URI coordinator,
      List<Wallet> wallets,
      int payments,
      Map<String, Long> figures) {
    this.http = http;
    this.coordinator = coordinator;
    this.wallets = wallets;
    this.payments = payments;
    this.figures = figures;
  }

  /**
   * Sends the payments, and records the double charges and unpaid requests. Both parameters count
   * requests that were paid earlier, and both include the request that opened the session.
   *
   * @param more the number of requests that only the first wallet has sent
   * @param each the number of requests that every wallet has sent
   */
  void run(long more, long each) throws Exception {
    long doubled = 0;
    long free = 0;
    long mine = payments / wallets.size();
    for (Wallet wallet : wallets) {
      long before = wallet.equals(wallets.getFirst()) ? more + each - 1 : each;
      attack(wallet, before, mine);
      JsonNode session = session(wallet);
      long served = session.path("requests").asLong(0);
      long owed =
          new java.math.BigInteger(session.path("cumulative").asString("0"))
              .divide(wallet.price())
              .longValueExact();
      doubled += Math.max(0, owed - before - mine);
      free += Math.max(0, served - owed) + Math.max(0, before + mine - served);
    }
    figures.put("hostile.payments", mine * wallets.size());
    figures.put("hostile.requestsSent", sent.get());
    figures.put("hostile.doubleCharges", doubled);
    figures.put("hostile.freeRides", free);
  }

  private JsonNode session(Wallet wallet) throws IOException, InterruptedException {
    URI at = coordinator.resolve("/v1/sessions/" + JobIds.text(wallet.jobId()));
    HttpResponse<String> answer =
        http.send(HttpRequest.newBuilder(at).build(), HttpResponse.BodyHandlers.ofString());
    return JsonMapper.shared().readTree(answer.body());
  }

  private void attack(Wallet wallet, long before, long count) throws Exception {
    Random random = new Random(before);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (long from = before + 1; from <= before + count; from += WINDOW) {
        List<String> window = new ArrayList<>();
        for (long n = from; n < from + WINDOW && n <= before + count; n++) {
          window.add(wallet.payment(n));
        }
        Set<String> answered = ConcurrentHashMap.newKeySet();
        while (answered.size() < window.size()) {
          List<String> copies = new ArrayList<>(window);
          copies.addAll(window);
          copies.addAll(window.subList(0, window.size() / 2));
          Collections.shuffle(copies, random);
          List<Future<Boolean>> all = new ArrayList<>();
          for (String payment : copies) {
            boolean hangsUp = random.nextInt(8) == 0;
            all.add(threads.submit(() -> send(wallet, payment, hangsUp, answered)));
          }
          for (Future<Boolean> one : all) {
            var _ = one.get();
          }
        }
      }
    }
  }

  /** Sends one payment. Returns false on a broken connection, and the caller then retries. */
  private boolean send(Wallet wallet, String payment, boolean hangsUp, Set<String> answered)
      throws InterruptedException {
    sent.incrementAndGet();
    if (hangsUp) {
      return wallet.hangUp(payment);
    }
    try {
      return wallet.send(payment).statusCode() == 200 && answered.add(payment);
    } catch (IOException brokenOff) {
      return false;
    }
  }
}
