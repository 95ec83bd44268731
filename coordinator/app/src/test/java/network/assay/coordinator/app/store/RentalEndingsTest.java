package network.assay.coordinator.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.wire.RentalStage;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.RentalEndings.EarlyEnds;
import network.assay.coordinator.app.store.RentalEndings.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RentalEndingsTest {
  private static final Address PROVIDER = Address.fromHex("0x" + "22".repeat(20));
  private static final Address DEVICE = Address.fromHex("0x" + "33".repeat(20));
  private static final Rentals.HostKey KEY =
      new Rentals.HostKey("key", Signature.fromHex("0x" + "11".repeat(64) + "1b"));

  private final Database database = TestDatabase.empty();
  private final long nowMs = System.currentTimeMillis();

  private void ran(long jobId, Kind kind, long seenMs, long fundedLeftS) {
    Bytes32 order = Keccak.hashUtf8("order " + jobId);
    database.run(tx -> {
      tx.sql(
              "INSERT INTO jobs(order_hash, consumer, order_words, spec, valid_after, valid_before, payment_signature,"
                  + " attempt, created_at_ms, cards, interruptible) VALUES (?,?,'','',0,0,'',1,0,1,?)",
              order,
              Address.ZERO,
              kind == Kind.INTERRUPTIBLE)
          .update();
      Jobs.insertAttempt(tx, jobId, order, 1);
      Jobs.choose(tx, jobId, null, DEVICE);
      Rentals.open(tx, jobId);
      Rentals.seen(tx, jobId, KEY, seenMs);
      RentalEndings.running(tx, jobId, PROVIDER, kind, fundedLeftS);
    });
  }

  @Test
  void onlyEarlyEndsThatTheConsumerDidNotCauseCount() {
    ran(1, Kind.ORDINARY, nowMs, 600); // stopped by its consumer
    ran(2, Kind.ORDINARY, nowMs, 5); // its time was over
    ran(3, Kind.ORDINARY, nowMs - 300_000, 600); // stopped after its device went silent
    ran(4, Kind.ORDINARY, nowMs, 600); // stopped after its device ended it
    ran(5, Kind.ORDINARY, nowMs - Duration.ofDays(31).toMillis(), 600);
    ran(6, Kind.INTERRUPTIBLE, nowMs, 600);
    ran(7, Kind.WITH_COMMAND, nowMs, 600);
    ran(8, Kind.ORDINARY, nowMs, 600); // still running

    database.run(tx -> {
      Rentals.report(tx, 4, RentalStage.RENTAL_STAGE_SAVING, "Its consumer stopped it.");
      for (long jobId : new long[] {1, 3, 4}) {
        RentalEndings.consumerEnds(tx, jobId, nowMs);
      }
      for (long jobId = 1; jobId < 8; jobId++) {
        Jobs.settle(tx, jobId);
      }

      var expected =
          new RentalEndings(new EarlyEnds(2, 4), new EarlyEnds(1, 1), new EarlyEnds(1, 1));
      assertThat(RentalEndings.of(tx, PROVIDER)).isEqualTo(expected);
      assertThat(RentalEndings.byProvider(tx)).isEqualTo(Map.of(PROVIDER, expected));
      assertThat(RentalEndings.of(tx, DEVICE)).isEqualTo(RentalEndings.NONE);
    });
  }

  @Test
  void anInterruptibleRentalsGpuIsFreeOnlyForOrdersByTheSecond() {
    ran(1, Kind.ORDINARY, nowMs, 600);
    ran(2, Kind.INTERRUPTIBLE, nowMs, 600);

    database.run(tx -> {
      assertThat(Jobs.cardsTaken(tx, DEVICE, Offer.RATE)).isEqualTo(1);
      assertThat(Jobs.cardsTaken(tx, DEVICE, Offer.FIXED)).isEqualTo(2);
    });
  }

  @Test
  void aRentalThatEndsUnseenInAnOutageIsNotEarly() {
    long outageMs = nowMs - 7_200_000;
    ran(1, Kind.ORDINARY, outageMs, 600);
    ran(2, Kind.ORDINARY, outageMs - 300_000, 600); // silent before the outage
    ran(3, Kind.ORDINARY, outageMs, 600); // ended before it
    database.run(tx -> {
      Rentals.contact(tx, 1, outageMs);
      Jobs.settle(tx, 3);
      RentalEndings.excuseOutage(tx, nowMs);
      Jobs.settle(tx, 1);
      Jobs.settle(tx, 2);

      assertThat(RentalEndings.of(tx, PROVIDER).ordinary()).isEqualTo(new EarlyEnds(2, 3));
    });
  }

  @Test
  void aShortRestartExcusesNoEarlyEnd() {
    ran(1, Kind.ORDINARY, nowMs, 600);
    database.run(tx -> {
      Rentals.contact(tx, 1, nowMs);
      RentalEndings.excuseOutage(tx, nowMs + 30_000);
      Jobs.settle(tx, 1);

      assertThat(RentalEndings.of(tx, PROVIDER).ordinary()).isEqualTo(new EarlyEnds(1, 1));
    });
  }
}
