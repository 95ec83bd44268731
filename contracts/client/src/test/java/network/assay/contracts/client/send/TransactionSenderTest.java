package network.assay.contracts.client.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.TransactionSender.Status.Phase;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.client.testing.EmitterContract;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.FaultProxy.Fate;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.client.testing.LaggingEndpoint;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

@Tag("integration")
class TransactionSenderTest {
  private static final BigInteger GWEI = BigInteger.TEN.pow(9);

  @TempDir Path folder;
  private AnvilProcess anvil;
  private FaultProxy proxy;
  private RpcEndpoints rpc;
  private SqliteStore store;
  private KeySigner signer;
  private Address emitter;
  private TransactionSender sender;

  @BeforeEach
  void start() {
    anvil = AnvilProcess.start();
    proxy = new FaultProxy(anvil.url());
    rpc =
        RpcEndpoints.open(
            new RpcConfig(
                List.of(proxy.url()),
                AnvilProcess.CHAIN_ID,
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                2,
                Duration.ofMillis(5),
                Duration.ofMillis(20),
                8 << 20));
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    secret[0] = 1;
    signer = KeySigner.of(Secp256k1.PrivateKey.of(secret));
    anvil.fund(signer.address());
    emitter = anvil.deploy(EmitterContract.initCode());
    store = SqliteStore.open(folder.resolve("tx.db"));
    sender = sender();
  }

  private TransactionSender sender() {
    return sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofMillis(400));
  }

  private TransactionSender sender(BigInteger cap, Duration bumpAfter) {
    SenderConfig config =
        new SenderConfig(
            GWEI,
            cap,
            20,
            1,
            5,
            bumpAfter,
            Duration.ofMillis(20),
            SenderConfig.standard().inFlightMax());
    return new TransactionSender(
        rpc, signer, store, config, new RevertReasons().register(EmitterContract.ERROR));
  }

  @AfterEach
  void stop() {
    sender.close();
    store.close();
    rpc.close();
    proxy.close();
    anvil.close();
  }

  /** As after kill -9: nothing of the old sender's memory is left, only the journal. */
  private void crash() {
    sender.close();
    store.close();
    store = SqliteStore.open(folder.resolve("tx.db"));
    sender = sender();
  }

  private TxIntent emission(String id, long value) {
    return TxIntent.call(id, emitter, EmitterContract.emit(7, value));
  }

  private static TxOutcome await(CompletableFuture<TxOutcome> future) throws Exception {
    return future.get(2, TimeUnit.MINUTES);
  }

  private long nonce() {
    return anvil.rpc().read("nonce", node -> node.nonceLatest(signer.address().hex()));
  }

  /** The values that the chain has, in order: what was done, and how often. */
  private List<Long> done() {
    long head = anvil.rpc().read("head", RpcNode::headNumber);
    List<Long> values = new ArrayList<>();
    anvil
        .rpc()
        .read("logs", n -> n.logs(0, head, List.of(emitter.hex())))
        .forEach(log -> values.add(Long.parseLong(log.data().substring(50), 16)));
    return values;
  }

  @Test
  void anOutcomeWaitsUntilComparedReadsShowIt() throws Exception {
    proxy.rule(new LaggingEndpoint(anvil.rpc(), 1));
    sender.close();
    rpc.close();
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(anvil.url(), proxy.url()), AnvilProcess.CHAIN_ID));
    sender = sender();
    CompletableFuture<TxOutcome> outcome = sender.submit(emission("one", 1));

    while (done().isEmpty()) {
      sender.tick();
    }
    sender.tick();
    sender.tick();
    assertThat(outcome).isNotDone();

    proxy.rule(new LaggingEndpoint(anvil.rpc(), 0));
    sender.tick();
    assertThat(await(outcome).requireIncluded().blockNumber())
        .isEqualTo(rpc.compareRead("the compared block", RpcEndpoints.Question::blockNumber));
  }

  @Test
  void anIntentIsIncludedOnceAndItsReceiptTold() throws Exception {
    sender.start();
    TxOutcome outcome = await(sender.submit(emission("one", 1)));
    assertThat(outcome)
        .isInstanceOfSatisfying(
            TxOutcome.Included.class, i -> assertThat(i.receipt().logs()).hasSize(1));
    assertThat(done()).containsExactly(1L);
    assertThat(sender.health().isUp()).isTrue();
  }

  @Test
  void submittingTheSameIntentAgainSendsNothingMore() throws Exception {
    sender.start();
    TxOutcome first = await(sender.submit(emission("one", 1)));
    TxOutcome again = await(sender.submit(emission("one", 1)));
    crash();
    sender.start();
    TxOutcome afterRestart = await(sender.submit(emission("one", 1)));
    assertThat(List.of(again, afterRestart)).allMatch(first::equals);
    assertThat(done()).containsExactly(1L);
    assertThat(nonce()).isEqualTo(1);
  }

  @Test
  void theSameIdWithAnotherContentIsRefused() {
    sender.enqueue(emission("one", 1));
    assertThatThrownBy(() -> sender.submit(emission("one", 2)))
        .isInstanceOf(IntentConflict.class)
        .hasMessageContaining("the intent one was submitted before with another");
  }

  @Test
  void manyIntentsKeepTheirOrder() throws Exception {
    sender.start();
    List<CompletableFuture<TxOutcome>> futures = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      futures.add(sender.submit(emission("n" + i, i)));
    }
    for (CompletableFuture<TxOutcome> future : futures) {
      assertThat(await(future)).isInstanceOf(TxOutcome.Included.class);
    }
    assertThat(done()).hasSize(40).isSorted();
  }

  private void queueWithoutMining(int count) {
    anvil.ask("evm_setAutomine", false);
    sender = sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofHours(1));
    IntStream.range(0, count).forEach(i -> sender.enqueue(emission("n" + i, i)));
  }

  @Test
  void oneBlockTakesAsManyTransactionsAsItsPool() {
    queueWithoutMining(160);
    sender.tick();
    anvil.mine(1);
    assertThat(done()).hasSize(160).isSorted();
  }

  @Test
  void aSmallPoolIsRefilledAfterEachBlockWithoutAnAlarmOrAHigherFee() {
    queueWithoutMining(40);
    var room = new AtomicInteger();
    var refusals = new AtomicInteger();
    proxy.rule(q -> {
      if (!q.contains("eth_sendRawTransaction") || room.getAndDecrement() > 0) {
        return new Fate.Pass();
      }
      refusals.incrementAndGet();
      return new Fate.Answer(
          200,
          "{\"id\":%s,\"error\":{\"code\":-32003,\"message\":\"txpool is full\"}}"
              .formatted(JsonMapper.shared().readTree(q).path("id")));
    });
    for (int mined : List.of(16, 32, 40)) {
      room.set(16);
      sender.tick();
      sender.tick();
      assertThat(sender.health().reason()).contains("in flight");
      anvil.mine(1);
      assertThat(done()).hasSize(mined).isSorted();
    }
    assertThat(refusals).hasValue(2);
    assertThat(sender.status("n16").orElseThrow().hashes()).hasSize(1);
  }

  @Test
  void whatWouldRevertIsNotSentAndItsErrorNamed() throws Exception {
    sender.start();
    TxOutcome outcome =
        await(sender.submit(TxIntent.call("bad", emitter, EmitterContract.revert(42))));
    assertThat(outcome)
        .isInstanceOfSatisfying(
            TxOutcome.Refused.class,
            r -> assertThat(r.reason().toString()).isEqualTo("Refused(42)"));
    assertThat(nonce()).isZero();
    assertThatThrownBy(outcome::requireIncluded).hasMessage("bad was not sent: Refused(42)");
  }

  @Test
  void aRevertOnChainIsToldWithItsName() throws Exception {
    sender.start();
    TxOutcome outcome =
        await(
            sender.submit(
                TxIntent.call("bad", emitter, EmitterContract.revert(43)).withGas(100_000)));
    assertThat(outcome)
        .isInstanceOfSatisfying(
            TxOutcome.Reverted.class,
            r -> assertThat(r.reason().toString()).isEqualTo("Refused(43)"));
    assertThat(nonce()).isEqualTo(1);
  }

  @Test
  void aContractIsCreated() throws Exception {
    sender.start();
    var receipt =
        await(sender.submit(TxIntent.create("deploy", EmitterContract.initCode())))
            .requireIncluded();
    assertThat(anvil.ask("eth_getCode", receipt.contractAddress(), "latest").asString())
        .hasSize(2 + 2 * 0x25);
  }

  @Test
  void aCrashBetweenJournalAndBroadcastLosesNothing() throws Exception {
    proxy.rule(
        q -> q.contains("eth_sendRawTransaction") ? new Fate.Answer(503, "") : new Fate.Pass());
    sender.enqueue(emission("one", 1));
    sender.tick();
    assertThat(sender.status("one").orElseThrow().phase()).isEqualTo(Phase.SENT);
    assertThat(sender.health().level()).isEqualTo(HealthReading.Level.DEGRADED);
    proxy.heal();
    crash();
    sender.start();
    assertThat(await(sender.submit(emission("one", 1)))).isInstanceOf(TxOutcome.Included.class);
    assertThat(done()).containsExactly(1L);
  }

  @Test
  void aCrashAfterABroadcastWhoseAnswerWasLostDoublesNothing() throws Exception {
    proxy.rule(q -> q.contains("eth_sendRawTransaction") ? new Fate.LoseAnswer() : new Fate.Pass());
    sender.enqueue(emission("one", 1));
    sender.tick();
    proxy.heal();
    crash();
    sender.start();
    assertThat(await(sender.submit(emission("one", 1)))).isInstanceOf(TxOutcome.Included.class);
    await(sender.submit(emission("two", 2)));
    assertThat(done()).containsExactly(1L, 2L);
    assertThat(nonce()).isEqualTo(2);
  }

  @Test
  void aQueuedIntentSurvivesACrash() throws Exception {
    sender.enqueue(emission("one", 1)); // no tick: only the journal knows
    crash();
    sender.start();
    Await.until("it is done", () -> done().equals(List.of(1L)));
  }

  @Test
  void aTransactionIsReplacedWhenTheBaseFeeRises() throws Exception {
    anvil.ask("evm_setAutomine", false);
    sender = sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofMinutes(10));
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    Await.until("it is in the pool", () -> hashes("one").size() == 1);
    anvil.ask(
        "anvil_setNextBlockBaseFeePerGas",
        "0x" + GWEI.multiply(BigInteger.valueOf(50)).toString(16));
    anvil.mine(1);
    Await.until("its fee is raised", () -> hashes("one").size() > 1);
    Await.until("it is mined", () -> mineUntil(future));
    TxOutcome.Included included = (TxOutcome.Included) await(future);
    assertThat(included.receipt().transactionHash()).isNotEqualTo(hashes("one").getFirst());
    assertThat(done()).containsExactly(1L);
  }

  private boolean mineUntil(CompletableFuture<TxOutcome> future) {
    anvil.mine(1);
    return future.isDone();
  }

  private List<String> hashes(String id) {
    return sender.status(id).map(TransactionSender.Status::hashes).orElse(List.of());
  }

  @Test
  void aTransactionIsReplacedAfterAWhileByTwelveAndAHalfPercent() throws Exception {
    anvil.ask("evm_setAutomine", false);
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    Await.until("it was replaced twice", () -> hashes("one").size() >= 3);
    Await.until("it is mined", () -> mineUntil(future));
    assertThat(await(future)).isInstanceOf(TxOutcome.Included.class);
    assertThat(done()).containsExactly(1L);
  }

  @Test
  void whatANodeForgotWhileItWasAwayIsHandedOverAgainAtOnce() throws Exception {
    anvil.ask("evm_setAutomine", false);
    sender = sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofMinutes(10));
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    Await.until("it is in the pool", () -> pool().equals("0x1"));
    Await.until("the first round has ended", () -> sender.health().isUp());
    proxy.rule(q -> new Fate.Answer(503, ""));
    Await.until("the node is missed", () -> !sender.health().isUp());
    anvil.ask("anvil_dropAllTransactions");
    assertThat(pool()).isEqualTo("0x0");
    proxy.heal();
    Await.until("it is in the pool again", () -> pool().equals("0x1"));
    anvil.mine(1);
    assertThat(await(future)).isInstanceOf(TxOutcome.Included.class);
    assertThat(hashes("one")).as("the same transaction, at the same fee").hasSize(1);
  }

  private String pool() {
    return anvil.ask("txpool_status").get("pending").asString();
  }

  @Test
  void anEarlierAttemptThatWasMinedAfterAllIsRecognised() throws Exception {
    anvil.ask("evm_setAutomine", false);
    AtomicInteger sent = new AtomicInteger();
    proxy.rule(q ->
        q.contains("eth_sendRawTransaction") && sent.getAndIncrement() > 0
            ? new Fate.Answer(503, "")
            : new Fate.Pass());
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    Await.until("it is in the pool", () -> pool().equals("0x1"));
    Await.until("a replacement is signed that no node takes", () -> hashes("one").size() > 1);
    anvil.mine(1);
    assertThat(await(future))
        .isInstanceOfSatisfying(
            TxOutcome.Included.class,
            i -> assertThat(i.receipt().transactionHash()).isEqualTo(hashes("one").getFirst()));
  }

  @Test
  void theFeeCapHoldsAndIsSaid() throws Exception {
    anvil.ask("evm_setAutomine", false);
    sender = sender(GWEI.multiply(BigInteger.TWO), Duration.ofMillis(100));
    sender.start();
    sender.enqueue(emission("one", 1));
    Await.until("it is pooled", () -> !anvil.ask("txpool_content").path("pending").isEmpty());
    anvil.ask(
        "anvil_setNextBlockBaseFeePerGas",
        "0x" + GWEI.multiply(BigInteger.valueOf(50)).toString(16));
    anvil.mine(1);
    Await.until(
        "it is said",
        () ->
            sender.health().level() == HealthReading.Level.DEGRADED
                && sender.health().reason().contains("cap of 2000000000"));
    assertThat(done()).isEmpty();
  }

  @Test
  void aReorganisationThatRemovesATransactionBringsItBackOnce() throws Exception {
    sender.start();
    await(sender.submit(emission("one", 1)));
    await(sender.submit(emission("two", 2)));
    anvil.ask("evm_setAutomine", false);
    anvil.ask("anvil_reorg", 2, List.of());
    assertThat(done()).isEmpty();
    anvil.ask("evm_setAutomine", true);
    Await.until("both are back", () -> done().equals(List.of(1L, 2L)));
    anvil.mine(6);
    Await.until("they are final", () -> sender.status("two").orElseThrow().phase() == Phase.FINAL);
    assertThat(nonce()).isEqualTo(2);
  }

  @Test
  void aChainThatIsCutBringsTheTransactionBack() throws Exception {
    sender.start();
    String snapshot = anvil.ask("evm_snapshot").asString();
    await(sender.submit(emission("one", 1)));
    anvil.ask("evm_revert", snapshot);
    Await.until("it is back", () -> done().equals(List.of(1L)));
  }

  @Test
  void aNonceThatAForeignTransactionTookIsToldWhenItIsFinal() throws Exception {
    proxy.plan(new HostedPlan(5, 10, 0, 0, false)); // No state below the head.
    anvil.ask("evm_setAutomine", false);
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    proxy.rule(
        q -> q.contains("eth_sendRawTransaction") ? new Fate.Answer(503, "") : new Fate.Pass());
    sender.tick();
    payFromOutside();
    anvil.mine(1);
    proxy.heal();
    sender.tick();
    sender.tick();
    assertThat(future).isNotDone();
    anvil.mine(6);
    sender.tick();
    assertThat(await(future)).isEqualTo(new TxOutcome.Displaced("one", 0));
    assertThat(done()).isEmpty();
  }

  @Test
  void aTransactionOfAnotherProgramIsReportedOnce() throws Exception {
    sender.enqueue(emission("one", 1));
    sender.tick();
    assertThat(sender.hadForeignTransaction()).isFalse();

    payFromOutside();
    sender.enqueue(emission("two", 2));
    sender.tick();

    assertThat(sender.hadForeignTransaction()).isTrue();
    assertThat(sender.hadForeignTransaction()).isFalse();
  }

  /** Another program with the same key. */
  private void payFromOutside() {
    anvil.ask("anvil_impersonateAccount", signer.address().hex());
    anvil.ask(
        "eth_sendTransaction",
        Map.of(
            "from",
            signer.address().hex(),
            "to",
            AnvilProcess.FUNDED_KEY.address().hex(),
            "value",
            "0x1"));
  }

  @Test
  void aMissingNonceBelowOursIsFilled() throws Exception {
    String snapshot = anvil.ask("evm_snapshot").asString();
    payFromOutside();
    Await.until("the foreign payment is mined", () -> nonce() == 1);
    anvil.ask("evm_setAutomine", false);
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1));
    Await.until(
        "ours is sent with nonce 1",
        () -> sender.status("one").orElseThrow().nonce().equals(Optional.of(1L)));
    // a reorganisation removes the foreign payment: nonce 0 is free again, and nobody sends it
    anvil.ask("evm_revert", snapshot);
    anvil.ask("evm_setAutomine", true);
    assertThat(await(future)).isInstanceOf(TxOutcome.Included.class);
    assertThat(nonce()).isEqualTo(2);
    assertThat(done()).containsExactly(1L);
  }

  @Test
  void anEmptyBalanceIsSaidAndWaitedFor() throws Exception {
    anvil.ask("anvil_setBalance", signer.address().hex(), "0x0");
    sender.start();
    CompletableFuture<TxOutcome> future = sender.submit(emission("one", 1).withGas(100_000));
    Await.until(
        "it is said",
        () ->
            sender
                .health()
                .reason()
                .toLowerCase(java.util.Locale.ROOT)
                .contains("insufficient funds"));
    anvil.fund(signer.address());
    assertThat(await(future)).isInstanceOf(TxOutcome.Included.class);
  }

  private void setBalance(BigInteger wei) {
    anvil.ask("anvil_setBalance", signer.address().hex(), "0x" + wei.toString(16));
    anvil.mine(1);
  }

  private void raiseAtEveryRound() {
    sender = sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofMillis(1));
  }

  private void rounds(int count) {
    for (int i = 0; i < count; i++) {
      anvil.mine(1);
      sender.tick();
    }
  }

  /** Responds to every transaction with this JSON member, and passes none on. */
  private void answerTransactions(String member) {
    Pattern id = Pattern.compile("\"id\":\\d+");
    proxy.rule(q ->
        q.contains("eth_sendRawTransaction")
            ? new Fate.Answer(
                200,
                "{%s,%s}"
                    .formatted(id.matcher(q).results().findFirst().orElseThrow().group(), member))
            : new Fate.Pass());
  }

  private void poolWithoutMining() {
    answerTransactions("\"result\":\"0x" + "11".repeat(32) + "\"");
  }

  private BigInteger advisedWei() {
    String eth = sender.health().reason().replaceAll(".*Send at least (\\S+) ETH.*", "$1");
    return new BigDecimal(eth).movePointRight(18).toBigIntegerExact();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnaffordableTransactionKeepsItsFeeAndTheAdvisedAmountSuffices(boolean isPooled) {
    raiseAtEveryRound();
    sender.tick();
    setBalance(BigInteger.ZERO);
    if (isPooled) {
      poolWithoutMining();
    }
    for (int i = 0; i < 20; i++) {
      sender.enqueue(emission("n" + i, i).withGas(5_000_000));
    }
    rounds(4);
    assertThat(hashes("n0")).hasSize(1);
    assertThat(hashes("n15")).hasSize(1);

    proxy.heal();
    setBalance(advisedWei());
    sender.start();
    Await.until("all are mined", () -> done().size() == 20 && sender.health().isUp());
  }

  @Test
  void aTransactionThatWasSignedInAFeeSpikeFollowsTheMarketDown() {
    raiseAtEveryRound();
    anvil.ask("anvil_setNextBlockBaseFeePerGas", "0x" + Long.toHexString(50_000_000_000L));
    setBalance(BigInteger.TEN.pow(16));
    sender.enqueue(emission("one", 1).withGas(1_000_000));
    sender.tick();
    assertThat(done()).isEmpty();

    anvil.ask("anvil_setNextBlockBaseFeePerGas", "0x" + GWEI.toString(16));
    rounds(6);
    assertThat(done()).containsExactly(1L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"InsufficientFunds", "the sequencer is paused"})
  void aRefusalThatIsNotAboutThePriceRaisesNoFee(String message) {
    raiseAtEveryRound();
    answerTransactions("\"error\":{\"code\":-32000,\"message\":\"" + message + "\"}");
    sender.enqueue(emission("one", 1));
    rounds(4);
    assertThat(hashes("one")).hasSize(1);
  }

  /** Leaves the journal as release 0.5.0 did after a time without ETH. */
  private void inflateAndRestart() {
    raiseAtEveryRound();
    poolWithoutMining();
    sender.enqueue(emission("one", 1).withGas(5_000_000));
    rounds(30);
    assertThat(hashes("one")).hasSizeGreaterThan(20);
    proxy.heal();
    crash();
  }

  @Test
  void anInflatedJournalResumesAtItsFirstFee() throws Exception {
    inflateAndRestart();
    sender.start();
    TxOutcome outcome = await(sender.submit(emission("one", 1).withGas(5_000_000)));
    assertThat(outcome.requireIncluded().transactionHash()).isEqualTo(hashes("one").getFirst());
  }

  @Test
  void theAdviceCoversAnInflatedTransactionThatANodeStillHolds() {
    inflateAndRestart();
    setBalance(BigInteger.ZERO);
    answerTransactions(
        "\"error\":{\"code\":-32000,\"message\":\"Replacement transaction underpriced\"}");
    sender.tick();
    assertThat(advisedWei()).isGreaterThan(GWEI.multiply(BigInteger.valueOf(25 * 5_000_000)));
  }

  @Test
  void aStalledChainRaisesAFeeAtMostEightTimes() {
    anvil.ask("evm_setAutomine", false);
    raiseAtEveryRound();
    sender.enqueue(emission("one", 1));
    for (int i = 0; i < 20; i++) {
      sender.tick();
    }
    assertThat(hashes("one")).hasSizeLessThanOrEqualTo(9);
  }

  @Test
  void aTransactionThatReachedNoNodeKeepsItsFee() {
    raiseAtEveryRound();
    proxy.rule(
        q -> q.contains("eth_sendRawTransaction") ? new Fate.Answer(503, "") : new Fate.Pass());
    sender.enqueue(emission("one", 1));
    rounds(4);
    assertThat(hashes("one")).hasSize(1);
  }

  @Test
  void aFailedWriteDoesNotLoseAnEarlierCallersOutcome() {
    CompletableFuture<TxOutcome> first = sender.submit(emission("one", 1));
    execute(
        "CREATE TRIGGER no_space BEFORE INSERT ON tx_intent BEGIN SELECT RAISE(ROLLBACK, 'full'); END");
    assertThatThrownBy(() -> sender.submit(emission("one", 1))).isInstanceOf(StoreException.class);
    execute("DROP TRIGGER no_space");
    rounds(3);
    assertThat(first).isCompleted();
  }

  private void execute(String sql) {
    store.inTransaction(tx -> {
      try (PreparedStatement statement = tx.prepareStatement(sql)) {
        return statement.execute();
      }
    });
  }

  @Test
  void theSenderOutlivesItsSignersFailures() {
    AtomicInteger calls = new AtomicInteger();
    TxSigner failing =
        new TxSigner() {
          @Override
          public Address address() {
            return signer.address();
          }

          @Override
          public SignedTx sign(UnsignedTx transaction) {
            return switch (calls.incrementAndGet()) {
              case 1 -> throw new IllegalStateException("HTTP 503");
              case 2 -> throw new OutOfMemoryError("unable to create native thread");
              default -> signer.sign(transaction);
            };
          }
        };
    sender =
        new TransactionSender(rpc, failing, store, SenderConfig.standard(), new RevertReasons());
    sender.enqueue(emission("one", 1));
    sender.start();
    Await.until(
        "it is mined", () -> !done().isEmpty() || sender.health().reason().contains("stopped"));
    assertThat(done()).containsExactly(1L);
  }

  @Test
  void theFaucetsAmountRaisesNoWarningButLessWarnsAnIdleSender() {
    setBalance(BigInteger.TEN.pow(16));
    sender.tick();
    assertThat(sender.gasHealth().isUp()).isTrue();

    setBalance(BigInteger.TEN.pow(16).divide(BigInteger.valueOf(5)));
    crash();
    sender.tick();
    assertThat(sender.health().isUp()).isTrue();
    assertThat(sender.gasHealth().reason())
        .contains("less than 3 days", "ETH to " + signer.address());
  }

  @Test
  void theWarningFollowsTheLastActiveDayAcrossARestart() {
    sender.enqueue(emission("old", 1).withGas(9_000_000));
    sender.enqueue(emission("recent", 2).withGas(5_000_000));
    rounds(8);
    execute("UPDATE tx_attempt SET signed_at_ms = turn * 2 * 86400000");
    assertThat(new GasUsage(store, signer.address().hex()).gasPerDay()).isEqualTo(5_000_000);
    setBalance(BigInteger.TEN.pow(16));
    crash();
    sender.tick();
    var low = sender.gas().orElseThrow();
    assertThat(low.isLow()).isTrue();

    setBalance(low.balanceWei().add(low.topUpWei()));
    crash();
    sender.tick();
    assertThat(sender.gas().orElseThrow().timeLeft()).isGreaterThan(Duration.ofDays(13));
  }

  @Test
  void anIdleSenderWithoutGasIsNotUp() {
    anvil.ask("anvil_setBalance", signer.address().hex(), "0x3e8");
    sender.tick();
    assertThat(sender.health().level()).isEqualTo(HealthReading.Level.DEGRADED);
    assertThat(sender.health().reason())
        .contains(signer.address() + " has 1000 wei, but the next transaction needs");
    anvil.fund(signer.address());
    anvil.mine(1);
    sender.tick();
    assertThat(sender.health().isUp()).isTrue();
  }

  @Test
  void anUnpayableTransactionIsReportedAlthoughTheNodeAcceptsIt() {
    anvil.ask("anvil_setBalance", signer.address().hex(), "0x3e8");
    poolWithoutMining();
    sender.enqueue(emission("one", 1));
    sender.tick();
    sender.tick();
    assertThat(sender.status("one").orElseThrow().phase()).isEqualTo(Phase.SENT);
    assertThat(sender.health().level()).isEqualTo(HealthReading.Level.DEGRADED);
    assertThat(sender.health().reason()).contains("has 1000 wei, but one needs up to");
  }

  @Test
  void aRefusalStaysInHealthUntilTheTransactionIsSentAgain() {
    sender = sender(GWEI.multiply(BigInteger.valueOf(500)), Duration.ofMinutes(10));
    String refusal =
        "{\"jsonrpc\":\"2.0\",\"id\":0,\"error\":{\"code\":-32000,\"message\":\"too big\"}}";
    proxy.rule(q ->
        q.contains("eth_sendRawTransaction") ? new Fate.Answer(200, refusal) : new Fate.Pass());
    sender.enqueue(emission("one", 1));
    sender.tick();
    sender.tick();
    assertThat(sender.health().level()).isEqualTo(HealthReading.Level.DEGRADED);
    assertThat(sender.health().reason()).contains("too big");
  }

  @Test
  void aTransactionAboveTheChainsLimitIsRefusedAndBlocksNoOther() throws Exception {
    anvil.ask("evm_setBlockGasLimit", "0x" + Long.toHexString(1_000_000));
    anvil.mine(1);
    sender.start();
    String endlessLoop = "0x5b600056";
    for (TxIntent intent :
        List.of(TxIntent.create("loop", endlessLoop), emission("big", 1).withGas(1_000_001))) {
      assertThat(await(sender.submit(intent)))
          .isInstanceOfSatisfying(
              TxOutcome.Refused.class,
              r -> assertThat(r.reason().toString()).matches("GasAboveCap\\(.*, 1000000\\)"));
    }
    assertThat(await(sender.submit(emission("one", 1)))).isInstanceOf(TxOutcome.Included.class);
  }

  @Test
  void theMarginStopsAtTheChainsLimit() throws Exception {
    long limit = new GasEstimator(rpc, signer.address()).transferGas() + 100;
    anvil.ask("evm_setBlockGasLimit", "0x" + Long.toHexString(limit));
    anvil.mine(1);
    sender.start();
    TxIntent payment = TxIntent.pay("pay", AnvilProcess.FUNDED_KEY.address(), BigInteger.ONE);
    String hash = await(sender.submit(payment)).requireIncluded().transactionHash();
    assertThat(Long.decode(anvil.ask("eth_getTransactionByHash", hash).get("gas").asString()))
        .isEqualTo(limit);
  }

  @Test
  void aJournalOfAnotherChainIsRefused() {
    try (AnvilProcess other = AnvilProcess.start("--timestamp", "1700000000")) {
      assertThatThrownBy(() ->
              new TransactionSender(
                  other.rpc(), signer, store, SenderConfig.standard(), new RevertReasons()))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("belongs to chain 31337 with genesis");
    }
  }

  @Test
  void twoProcessesCannotShareAJournal() {
    assertThatThrownBy(() -> SqliteStore.open(folder.resolve("tx.db")))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("in use by another process");
  }
}
