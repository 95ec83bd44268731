package network.assay.coordinator.app.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.Occupied;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class KeySpendingTest {
  private static final BigInteger LIMIT = BigInteger.valueOf(1_000);
  private static final BigInteger MAXIMUM = BigInteger.valueOf(100);

  private final Database database = TestDatabase.empty();
  private final ApiKey key =
      new ApiKey(
          TestParties.address(1),
          TestParties.address(2),
          0,
          new NamedKey(
              "app", Keccak.hashUtf8("secret").hex(), LIMIT, NamedKey.Reset.DAY, List.of(), false),
          false);
  private Instant now = Instant.parse("2027-01-09T08:00:00Z");

  @BeforeEach
  void createKey() {
    new KeyRows(database.jdbc()).add(key);
  }

  /** Replicas share nothing but the database. */
  private KeySpending replica() {
    return new KeySpending(database, key, () -> now);
  }

  private static Bytes32 request(int number) {
    return Keccak.hashUtf8("request " + number);
  }

  private boolean holds(int number) {
    try {
      replica().hold(request(number), "model", MAXIMUM);
      return true;
    } catch (Occupied _) {
      return false;
    }
  }

  private void storeReceipt(int number, long cost) {
    database
        .jdbc()
        .sql(
            """
            WITH session AS (
              INSERT INTO inference_sessions (id, words, consumer, valid_after_s, valid_before_s, signature, state, ends_at_s)
              VALUES (:id, '', '', 0, 0, '', 'CLOSED', 0))
            INSERT INTO inference_receipts (id, session, receipt, cost, audit_state, complained)
            VALUES (:id, :id, '', :cost, 'PENDING', false)
            """)
        .param("id", request(number).toArray())
        .param("cost", cost)
        .update();
  }

  private void sweep() {
    new KeyCharges(database.jdbc()).sweep(now.getEpochSecond());
  }

  private long left() {
    return replica().balance(key.limits()).left().longValueExact();
  }

  @Test
  void replicasTogetherNeverHoldMoreThanTheLimit() {
    long held =
        IntStream.range(0, 200)
            .boxed()
            .gather(Gatherers.mapConcurrent(12, this::holds))
            .filter(each -> each)
            .count();

    assertThat(held).isEqualTo(10);
    assertThat(left()).isZero();
  }

  @Test
  void aReceiptCountsOnceWhoeverSettlesIt() {
    assertThat(holds(1) && holds(2)).isTrue();
    storeReceipt(1, 7);
    storeReceipt(2, 5);

    replica().settle(request(1));
    sweep();
    replica().settle(request(2));
    replica().release(request(2));

    assertThat(left()).isEqualTo(988);
  }

  @Test
  void aLateReceiptCountsAfterItsHoldHasEnded() {
    assertThat(holds(1)).isTrue();
    now = now.plus(Duration.ofHours(2));
    sweep();
    assertThat(left()).isEqualTo(1_000);

    storeReceipt(1, 7);
    new KeyCharges(database.jdbc()).sweepReleased(now.getEpochSecond());

    assertThat(left()).isEqualTo(993);
  }

  @Test
  void aSpentLimitRefusesUntilTheNextDay() {
    assertThat(holds(1)).isTrue();
    storeReceipt(1, 950);
    sweep();
    assertThatThrownBy(() -> holds(2))
        .isInstanceOf(RequestRefused.class)
        .hasMessageContaining("$0.00005 left");

    now = now.plus(Duration.ofDays(1));

    assertThat(holds(2)).isTrue();
  }

  @Test
  void aReplicaCannotSpendFromAKeyThatAnotherHasRevoked() {
    new KeyRows(database.jdbc()).revoke(key.account(), now.getEpochSecond());

    assertThatThrownBy(() -> holds(1)).hasMessageContaining("revoked");
  }
}
