package network.assay.coordinator.app.vouchers;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;
import network.assay.coordinator.pay.SessionPayment;
import network.assay.coordinator.pay.Tickets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two coordinators on one database, clients that repeat everything and keep no order, and a device
 * that often fails: every request is answered once and owed for once.
 */
@Tag("integration")
class HostileSessionsTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50);
  private static final int SESSIONS = 4;

  /** In flight at once for a session: within what tickets allow to come out of turn. */
  private static final int WINDOW = 24;

  /** Fails every other time, or sends too much; an answer names the execution that made it. */
  private static final class Device implements SessionDevices {
    private final AtomicLong executions = new AtomicLong();
    private final Random random;

    Device(long seed) {
      this.random = new Random(seed);
    }

    @Override
    public Optional<Standing> cheapest(network.assay.contracts.protocol.Bytes32 model) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Signature> open(Address device, Order order) {
      throw new IllegalStateException("sessions are open already");
    }

    @Override
    public CompletableFuture<Done> serve(Address device, Request request) {
      int fate;
      synchronized (random) {
        fate = random.nextInt(6);
      }
      if (fate < 2) {
        return CompletableFuture.failedFuture(
            fate == 0
                ? RefusedException.unavailable("DEVICE_AWAY", "gone")
                : new java.util.concurrent.TimeoutException("silent"));
      }
      if (fate == 2) {
        return CompletableFuture.completedFuture(new Done(new byte[ChatAnswer.BYTES_MAX + 1], 1));
      }
      long execution = executions.incrementAndGet();
      return CompletableFuture.supplyAsync(
          () -> new Done(EmbeddingLeaves.plaintext(List.of(new float[] {(float) execution})), 1));
    }
  }

  private static Secp256k1.PrivateKey consumer(int session) {
    return TestParties.key(200 + session);
  }

  private static Session session(int i) {
    return new Session(
        JobIds.metered(Keccak.hashUtf8("session " + i), 1),
        consumer(i).address(),
        TestParties.address(1),
        TestParties.address(2),
        TestParties.MODEL,
        PRICE,
        PRICE.multiply(BigInteger.valueOf(1_000_000)),
        4_000_000_000L,
        State.OPEN,
        Tickets.NONE,
        0,
        null,
        0);
  }

  @Test
  void hundredsOfPaymentsAreChargedOnceEach() throws Exception {
    attack(100);
  }

  @Test
  @Tag("deep")
  void tenThousandPaymentsAreChargedOnceEach() throws Exception {
    attack(scaled(2_500, 100));
  }

  /** The one statement for a single voucher, against the rules that many together go by. */
  @Test
  void theDatabaseTakesVouchersAsTheRulesDo() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    Database database = TestDatabase.empty();
    Session session = session(0);
    database.transaction(tx -> SessionRows.add(tx, session, 0));
    Tickets rules = Tickets.NONE;
    for (int i = 0; i < 1_000; i++) {
      long ticket = rules.highest() + random.nextInt(150) - 75;
      SessionRows.Taking taking =
          new SessionRows.Taking(session.jobId(), ticket, Signature.NONE, 0);
      boolean taken = SessionRows.take(database, List.of(taking)).getFirst();
      Optional<Tickets> after = rules.take(ticket);
      assertThat(taken)
          .as("ticket %d of %s, seed %d", ticket, rules, seed)
          .isEqualTo(after.isPresent());
      rules = after.orElse(rules);
    }
    assertThat(database.transaction(tx -> SessionRows.find(tx, session.jobId())).orElseThrow())
        .extracting(Session::tickets)
        .isEqualTo(rules);
  }

  private static void attack(int requestsEach) throws Exception {
    long seed = System.nanoTime();
    Database database = TestDatabase.empty();
    FakeChain chain = new FakeChain();
    chain.seconds = Optional.of(new FakeMetered());
    Device device = new Device(seed);
    PaymentSessionService sessionService =
        new PaymentSessionService(
            database, chain, device, BigInteger.ZERO, (_, _) -> {}, () -> 0, () -> {});
    List<SessionCounter> coordinators =
        List.of(
            new SessionCounter(database, sessionService, () -> 0),
            new SessionCounter(database, sessionService, () -> 0));
    for (int i = 0; i < SESSIONS; i++) {
      Session session = session(i);
      database.transaction(tx -> SessionRows.add(tx, session, 0));
    }
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Integer>> over = new ArrayList<>();
      for (int i = 0; i < SESSIONS; i++) {
        int number = i;
        over.add(
            clients.submit(() -> client(number, requestsEach, coordinators, chain, clients, seed)));
      }
      for (Future<Integer> each : over) {
        assertThat(each.get()).as("answered, seed %d", seed).isEqualTo(requestsEach);
      }
    }
    for (int i = 0; i < SESSIONS; i++) {
      long jobId = session(i).jobId();
      Session end = database.transaction(tx -> SessionRows.find(tx, jobId)).orElseThrow();
      assertThat(end.served()).as("served, seed %d", seed).isEqualTo(requestsEach);
      assertThat(end.tickets().highest()).as("owed, seed %d", seed).isEqualTo(requestsEach);
    }
  }

  /** Buys so many requests, some at a time; returns how many got just one answer. */
  private static int client(
      int number,
      int requests,
      List<SessionCounter> coordinators,
      FakeChain chain,
      ExecutorService threads,
      long seed)
      throws Exception {
    Random random = new Random(seed + number);
    int answered = 0;
    for (int from = 1; from <= requests; from += WINDOW) {
      List<SessionPayment> payments = new ArrayList<>();
      for (int ticket = from; ticket < from + WINDOW && ticket <= requests; ticket++) {
        payments.add(payment(number, ticket, chain));
      }
      Map<SessionPayment, Set<Long>> answers = new ConcurrentHashMap<>();
      while (answers.size() < payments.size()) {
        List<Future<Boolean>> sent = new ArrayList<>();
        List<SessionPayment> shuffled = new ArrayList<>(payments);
        shuffled.addAll(payments); // each twice, in any order, at either coordinator
        Collections.shuffle(shuffled, random);
        for (SessionPayment payment : shuffled) {
          SessionCounter to = coordinators.get(random.nextInt(2));
          sent.add(threads.submit(() -> send(to, payment, answers)));
        }
        for (Future<Boolean> each : sent) {
          var _ = each.get();
        }
      }
      answered += (int) answers.values().stream().filter(set -> set.size() == 1).count();
    }
    return answered;
  }

  private static boolean send(
      SessionCounter to, SessionPayment payment, Map<SessionPayment, Set<Long>> answers) {
    Work work = Work.embeddings(TestParties.MODEL.hex(), List.of("text " + payment.cumulative()));
    try {
      long execution =
          (long) EmbeddingLeaves.readPlaintext(to.serve(payment, work).done().plaintext())[0][0];
      return answers.computeIfAbsent(payment, _ -> ConcurrentHashMap.newKeySet()).add(execution);
    } catch (RefusedException refused) {
      assertThat(refused.reason())
          .isIn("VOUCHER_USED", "DEVICE_AWAY", "DEVICE_SILENT", "WRONG_RESULT");
      return false;
    }
  }

  private static SessionPayment payment(int number, long ticket, FakeChain chain) {
    Session session = session(number);
    BigInteger cumulative = PRICE.multiply(BigInteger.valueOf(ticket));
    Voucher voucher = new Voucher(session.jobId(), session.acceptor(), cumulative);
    Signature signature =
        voucher.sign(
            network.assay.contracts.protocol.payment.Sessions.domain(chain.deployment().markets()),
            consumer(number));
    return new SessionPayment(session.jobId(), cumulative, signature, Optional.empty());
  }
}
