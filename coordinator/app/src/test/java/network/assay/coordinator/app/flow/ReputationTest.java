package network.assay.coordinator.app.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DeviceRecords;
import network.assay.coordinator.app.store.StateCodes;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;
import network.assay.coordinator.match.Tee;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the chain says of a device's past decides who may have a careful consumer's job. */
@Tag("integration")
class ReputationTest {
  private static final Address DEVICE = TestParties.key(1).address();

  private final FakeChain chain = new FakeChain();
  private Database database;
  private long jobs;

  @BeforeEach
  void start() {
    database = TestDatabase.empty();
  }

  private void ended(int times, JobState state, int verdict, String event) {
    database.transaction(tx -> {
      for (int i = 0; i < times; i++) {
        ended(tx, ++jobs, state, verdict, event);
      }
      return true;
    });
  }

  private static void ended(Transaction tx, long jobId, JobState state, int verdict, String event) {
    Bytes32 order = Keccak.hashUtf8("order " + jobId);
    byte[] none = new byte[0];
    var _ =
        tx.sql(
                "INSERT INTO jobs(order_hash, consumer, order_words, spec, valid_after, valid_before,"
                    + " payment_signature, attempt, created_at_ms) VALUES (?,?,?,?,0,0,?,1,0)",
                order,
                DEVICE,
                none,
                none,
                none)
            .update();
    var _ =
        tx.sql(
                "INSERT INTO attempts(job_id, order_hash, attempt, device, chain_state, chain_block,"
                    + " verdict_code, settled) VALUES (?,?,1,?,?,?,?,true)",
                jobId,
                order,
                DEVICE,
                StateCodes.of(state),
                jobId,
                verdict)
            .update();
    var _ =
        tx.sql(
                "INSERT INTO chain_events(block, log_index, block_hash, tx_hash, at_s, job_id, name,"
                    + " members) VALUES (?,0,'','',0,?,?,'{}')",
                jobId,
                jobId,
                event)
            .update();
  }

  private int reputation() {
    return database.transaction(tx -> DeviceRecords.of(tx, DEVICE)).reputation();
  }

  @Test
  void growsWithPaidJobsAndFallsByTheDevicesOwnFaultsAlone() {
    assertThat(reputation()).isZero();
    ended(10, JobState.REPORTED, VerdictCode.OK.code(), "JobReported");
    assertThat(reputation()).isEqualTo(500);
    ended(5, JobState.REFUNDED, 0, "JobFailed");
    ended(5, JobState.EXPIRED, 0, "JobExpired");
    ended(5, JobState.REPORTED, VerdictCode.INCONCLUSIVE.code(), "JobReported");
    assertThat(reputation()).as("what a consumer can bring about").isEqualTo(500);
    ended(1, JobState.REFUNDED, 0, "JobPenalised");
    assertThat(reputation()).isEqualTo(250);
    ended(1, JobState.REPORTED, VerdictCode.FRAUD.code(), "JobReported");
    assertThat(reputation()).isEqualTo(166);
  }

  @Test
  void aDeviceThatNobodyKnowsGetsNoJobOfWhoAsksForARecord() {
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offerService, 1, 10);
    assertThat(offerService.match(asking(500), chain.nowS)).isInstanceOf(Placement.NoMatch.class);
    assertThat(offerService.match(asking(0), chain.nowS)).isInstanceOf(Placement.Match.class);
    ended(10, JobState.REPORTED, VerdictCode.OK.code(), "JobReported");
    OfferService later = new OfferService(database, chain, () -> 7L);
    later.load();
    assertThat(later.match(asking(500), chain.nowS)).isInstanceOf(Placement.Match.class);
    assertThat(later.match(asking(501), chain.nowS)).isInstanceOf(Placement.NoMatch.class);
  }

  private static Request asking(int reputation) {
    HardwareAsk ask =
        new HardwareAsk(Set.of(), 0, 0, Long.MAX_VALUE, 0, Tee.NONE, reputation, false);
    return new Request(
            0, Bytes32.ZERO, 0, Grade.SAMPLED, BigInteger.valueOf(100), 60, Bytes32.ZERO, Set.of())
        .with(ask, 0);
  }
}
