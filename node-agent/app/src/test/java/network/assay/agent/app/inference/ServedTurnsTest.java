package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.agent.app.inference.journal.StoredTurn;
import network.assay.agent.app.journal.JdbcStore;
import network.assay.agent.app.link.Wire;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can get the discount, and what a conversation stores. */
class ServedTurnsTest {
  private static final Address ALICE = Provider.key("alice").address();
  private static final Address BOB = Provider.key("bob").address();
  private static final List<Bytes32> PHOTO = List.of(Keccak.hashUtf8("photo"));

  private ServedTurns turns = new ServedTurns(new CacheTerms(10, 300), 250, Long.MAX_VALUE);
  private int requests;
  private long servedMs;

  private SignedCall call(Address consumer, Bytes32 predecessor, long cachedPrice) {
    var session =
        new InferenceSession(
            consumer, consumer, consumer, Bytes32.ZERO, 100, 100, BigInteger.TEN, 0, 0, 0);
    var request =
        new InferenceRequest(
            Bytes32.ZERO,
            Bytes32.ZERO,
            BigInteger.TEN,
            0,
            0,
            Optional.of(new ConversationTurn(cachedPrice, predecessor, 1, BigInteger.ZERO)));
    return new SignedCall(
        InferenceCall.getDefaultInstance(),
        Keccak.hashUtf8("request " + requests++),
        request,
        session);
  }

  private ServedTurns.Served serve(Optional<ServedTurns.Served> extended) {
    Bytes32 id = Keccak.hashUtf8("response " + requests++);
    var served =
        new ServedTurns.Served(
            id,
            new PrefixChain(new int[100], id),
            100,
            Bytes32.ZERO,
            PHOTO,
            new StoredTurn(id, ByteString.EMPTY, ByteString.EMPTY, 0),
            servedMs);
    turns.add(ALICE, served, extended);
    return served;
  }

  private String outcome(SignedCall call, List<Bytes32> images, long nowMs) {
    try {
      return turns.admit(call, Bytes32.ZERO, images, nowMs).isPresent() ? "cached" : "full price";
    } catch (RequestRefused refused) {
      return refused.code();
    }
  }

  @Test
  void onlyTheSameConsumerGetsTheDiscountAndOnlyInTimeAndWithTheSameImages() {
    Bytes32 id = serve(Optional.empty()).id();

    assertThat(outcome(call(ALICE, id, 10), PHOTO, 300_000)).isEqualTo("cached");
    assertThat(outcome(call(ALICE, id, 10), PHOTO, 300_001)).isEqualTo("NOT_CACHED");
    assertThat(outcome(call(BOB, id, 10), PHOTO, 0)).isEqualTo("NOT_CACHED");
    assertThat(outcome(call(ALICE, id, 10), List.of(Bytes32.ZERO), 0)).isEqualTo("NOT_CACHED");
    assertThat(outcome(call(ALICE, id, 9), PHOTO, 0)).isEqualTo("SESSION_ENDED");
  }

  @Test
  void noDiscountIsOwedInAnotherScope() {
    SignedCall next = call(ALICE, serve(Optional.empty()).id(), 10);

    assertThatThrownBy(() -> turns.admit(next, Keccak.hashUtf8("other"), PHOTO, 0))
        .isInstanceOfSatisfying(
            RequestRefused.class, refused -> assertThat(refused.code()).isEqualTo("NOT_CACHED"));
    assertThat(outcome(next, PHOTO, 0)).isEqualTo("cached");
  }

  @Test
  void aConsumersTokensAreBoundedAndAnExtendedTurnGoesFirst() {
    ServedTurns.Served other = serve(Optional.empty());
    ServedTurns.Served first = serve(Optional.empty());
    serve(Optional.of(first));
    assertThat(outcome(call(ALICE, first.id(), 10), PHOTO, 0)).isEqualTo("NOT_CACHED");
    assertThat(outcome(call(ALICE, other.id(), 10), PHOTO, 0)).isEqualTo("cached");

    assertThat(isCached(serve(Optional.empty()))).isFalse();
    servedMs = 150_001;
    assertThat(isCached(serve(Optional.empty()))).isTrue();
    assertThat(isCached(other)).isFalse();
  }

  private boolean isCached(ServedTurns.Served turn) {
    return outcome(call(ALICE, turn.id(), 10), PHOTO, servedMs).equals("cached");
  }

  @Test
  void ofTooManyConversationsInRotationThoseThatFitKeepTheDiscount() {
    turns = new ServedTurns(new CacheTerms(10, 300), 2_000, Long.MAX_VALUE);
    var last = new ServedTurns.Served[64];
    int discounts = 0;
    for (int i = 0; i < 6 * 64; i++) {
      servedMs += 1_000;
      var cached = Optional.ofNullable(last[i % 64]).filter(this::isCached);
      discounts += cached.isPresent() ? 1 : 0;
      last[i % 64] = serve(cached);
    }
    assertThat(discounts).isEqualTo(5 * 20);
  }

  @Test
  void aFullCacheKeepsABranchedTurnAndTheOneThatWasExtendedLast() {
    turns = new ServedTurns(new CacheTerms(10, 300), 350, Long.MAX_VALUE);
    ServedTurns.Served first = serve(Optional.empty());
    ServedTurns.Served second = serve(Optional.of(first));
    ServedTurns.Served third = serve(Optional.of(second));

    assertThat(third.isExtendedBy(96)).isTrue();
    serve(Optional.of(third).filter(earlier -> earlier.isExtendedBy(32)));

    assertThat(Stream.of(first, second, third))
        .map(each -> outcome(call(ALICE, each.id(), 10), PHOTO, 0))
        .containsExactly("NOT_CACHED", "cached", "cached");
  }

  @Test
  void fullMemoryDropsExtendedTurnsBeforeAnotherConsumersLatest() {
    ServedTurns.Served bobs = serve(Optional.empty());
    turns = new ServedTurns(new CacheTerms(10, 300), 250, 2 * bobs.bytes());
    turns.add(BOB, bobs, Optional.empty());

    serve(Optional.of(serve(Optional.empty())));

    assertThat(outcome(call(BOB, bobs.id(), 10), PHOTO, 0)).isEqualTo("cached");
  }

  @Test
  void twoHundredTurnsAreStoredAsDifferencesAndReadWholeUntilTheyArePaid(@TempDir Path folder) {
    try (SqliteStore store = SqliteStore.open(folder.resolve("journal.db"))) {
      InferenceJournal journal = new InferenceJournal(store);
      List<InferenceJournal.Addition> conversation = conversation(200);
      conversation.forEach(turn -> journal.add(List.of(turn)));
      long whole =
          conversation.stream().mapToLong(turn -> turn.content().getSerializedSize()).sum();
      assertThat(storedBytes(store)).isLessThan(whole / 20);

      journal.writeOff(
          conversation.stream().limit(100).map(InferenceJournal.Addition::served).toList(), 0);
      journal.prune(Long.MAX_VALUE, Long.MAX_VALUE);
      assertThat(journal.content(conversation.get(95).served().response().request())).isEmpty();
      assertThat(conversation.subList(100, 200))
          .allMatch(turn ->
              journal
                  .content(turn.served().response().request())
                  .orElseThrow()
                  .equals(turn.content()));

      journal.writeOff(journal.unclaimed(), 0);
      journal.prune(Long.MAX_VALUE, 0);
      assertThat(storedBytes(store)).isZero();
    }
  }

  @Test
  void pruningKeepsWhatItDeletedBeforeAFailure(@TempDir Path folder) {
    try (SqliteStore store = SqliteStore.open(folder.resolve("journal.db"))) {
      InferenceJournal journal = new InferenceJournal(store);
      JdbcStore db = new JdbcStore(store);
      db.update(
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<500)"
              + " INSERT INTO response SELECT i, i, '', '0', 0, '', x'', 0, '', 0 FROM n");
      db.update(
          "CREATE TRIGGER last BEFORE DELETE ON response WHEN old.turn=500"
              + " BEGIN SELECT RAISE(ABORT, 'stop'); END");

      assertThatThrownBy(() -> journal.prune(0, Long.MAX_VALUE)).hasMessageContaining("stop");
      assertThat(db.list("SELECT turn FROM response", (row, _) -> row.getLong(1)))
          .as("each batch of 200 has its own transaction")
          .hasSize(100);
    }
  }

  private static long storedBytes(SqliteStore store) {
    return new JdbcStore(store)
        .list("SELECT total(length(opening)) FROM content", (row, _) -> row.getLong(1))
        .getFirst();
  }

  /** Each turn has its own salt, more messages, and the same tools after them. */
  private List<InferenceJournal.Addition> conversation(int count) {
    byte[] text = new byte[200 * count];
    new Random(1).nextBytes(text);
    List<InferenceJournal.Addition> additions = new ArrayList<>();
    Optional<StoredTurn> base = Optional.empty();
    for (int turn = 1; turn <= count; turn++) {
      SignedCall call = call(ALICE, Bytes32.ZERO, 10);
      var response =
          new InferenceResponse(
              call.id(),
              Bytes32.ZERO,
              Bytes32.ZERO,
              Bytes32.ZERO,
              1,
              1,
              BigInteger.ONE,
              BigInteger.ZERO);
      WindowEntry entry =
          WindowEntry.newBuilder()
              .setResponse(Wire.struct(response, Signature.NONE))
              .setSession(ByteString.copyFrom(call.session().words()))
              .build();
      ByteString grown =
          ByteString.copyFrom(call.id().toArray()).concat(ByteString.copyFrom(text, 0, 200 * turn));
      ResponseOpening content =
          ResponseOpening.newBuilder()
              .setPayload(grown.concat(ByteString.copyFromUtf8("tools".repeat(400))))
              .setTranscript(grown)
              .build();
      additions.add(
          new InferenceJournal.Addition(
              new ServedResponse(entry, 1, Bytes32.ZERO, 0), content, base));
      base = Optional.of(StoredTurn.of(call.id(), content, base));
    }
    return additions;
  }
}
