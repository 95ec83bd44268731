package network.assay.agent.app.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.SignOnce.AlreadySignedException;
import network.assay.agent.execute.Signed;
import network.assay.contracts.client.send.JournalHome;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JournalRetentionTest {
  private static final long DAY_S = 86_400;
  private static final long NOW_S = 1_800_000_000;
  private static final Bytes32 FIRST = Keccak.hashUtf8("first");
  private static final Bytes32 SECOND = Keccak.hashUtf8("second");
  private static final Secp256k1.PrivateKey KEY = Secp256k1.PrivateKey.of(FIRST.toArray());

  @TempDir Path folder;
  private SqliteStore store;
  private SqliteJournal journal;
  private JournalRetention retention;
  private JdbcStore db;

  @BeforeEach
  void open() {
    store = SqliteStore.open(folder.resolve("agent.db"));
    journal = new SqliteJournal(store, _ -> {});
    var _ = JournalHome.of(store); // creates the transaction sender's tables
    retention = new JournalRetention(store, DAY_S);
    db = new JdbcStore(store);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void job(long id, Phase phase, long orderDeadline) {
    Order order =
        new Order(
            Address.ZERO,
            FIRST,
            FIRST,
            Address.ZERO,
            FIRST,
            0,
            1,
            1,
            BigInteger.ONE,
            BigInteger.ONE,
            0,
            2,
            orderDeadline,
            100,
            300,
            100,
            FIRST,
            Address.ZERO,
            0,
            id);
    Offer offer = Offer.fromWords(new byte[Offer.TYPE.wordsLength()]);
    journal.open(new Assignment(id, order, new Signed<>(offer, KEY.sign(FIRST)), new byte[1]));
    journal.phase(id, phase, "");
    journal.putOnce(id, Artifact.BUNDLE, new byte[] {1});
    journal.putUnit(id, 0, new byte[] {2}, new byte[] {3});
    for (String slot : List.of("Accept/%s", "WorkCommit/%s", "Fail/%s", "TelemetryBatch/%s/12")) {
      journal.reserve(slot.formatted(JobIds.text(id)), FIRST);
    }
  }

  private void pruneAt(long timeS) {
    retention.prune(timeS, timeS * 1_000);
  }

  private int rows(String table) {
    return db.first("SELECT count(*) FROM " + table, (row, _) -> row.getInt(1)).orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(value = Phase.class, names = "CLOSED", mode = EnumSource.Mode.EXCLUDE)
  void aJobThatCanStillBeDisputedOrClaimedIsNeverPruned(Phase phase) {
    job(10, phase, 0);
    job(1, Phase.CLOSED, 0);
    pruneAt(NOW_S);
    pruneAt(NOW_S + 3_650 * DAY_S);
    assertThat(journal.find(1)).isEmpty();
    assertThat(journal.artifact(10, Artifact.BUNDLE)).isPresent();
    assertThat(journal.unitCount(10)).isOne();
    assertThat(rows("signed")).isEqualTo(4);
  }

  @Test
  void aClosedJobLosesItsEvidenceAtOnceAndItsRecordAfterTheRetention() {
    job(1, Phase.CLOSED, 0);
    pruneAt(NOW_S);
    assertThat(journal.artifact(1, Artifact.BUNDLE)).isEmpty();
    pruneAt(NOW_S + DAY_S);
    assertThat(journal.find(1)).isPresent();
    pruneAt(NOW_S + DAY_S + 1);
    assertThat(List.of("job", "job_end", "signed", "artifact", "unit"))
        .map(this::rows)
        .containsOnly(0);
  }

  @Test
  void theDeviceCannotSignTwiceWhileTheOrderCanStillRun() {
    long deadlineS = NOW_S + 100 * DAY_S;
    job(1, Phase.CLOSED, deadlineS);
    pruneAt(NOW_S);
    pruneAt(deadlineS + 1_000 + DAY_S);
    assertThatThrownBy(() -> journal.reserve("WorkCommit/" + JobIds.text(1), SECOND))
        .isInstanceOf(AlreadySignedException.class);
    pruneAt(deadlineS + 1_001 + DAY_S);
    assertThat(journal.find(1)).isEmpty();
  }

  @Test
  void onlyOldFinalJobTransactionsArePruned() {
    db.update("INSERT INTO tx_sender VALUES('s',1,'g') ON CONFLICT DO NOTHING");
    List<String> kept = List.of("stake/1", "inference/reserve/1", "fail/2/1", "claim/2", "claim/3");
    int nonce = 0;
    for (; nonce < 450; nonce++) {
      transaction(nonce, "accept/" + nonce + "/1", "FINAL", 0);
    }
    transaction(nonce++, "inference/commit/0x1/1", "FINAL", 0);
    transaction(nonce++, "redeem/1/500", "FINAL", 0);
    transaction(nonce++, kept.get(0), "FINAL", 0);
    transaction(nonce++, kept.get(1), "FINAL", 0);
    transaction(nonce++, kept.get(2), "MINED", 0);
    transaction(nonce++, kept.get(3), "FINAL", NOW_S - DAY_S);
    transaction(nonce, kept.get(4), "FINAL", 0); // holds the highest nonce
    pruneAt(NOW_S);
    assertThat(db.list("SELECT id FROM tx_intent ORDER BY nonce", (row, _) -> row.getString(1)))
        .isEqualTo(kept);
    assertThat(rows("tx_attempt")).isEqualTo(kept.size());
  }

  private void transaction(int nonce, String id, String state, long signedS) {
    db.update(
        "INSERT INTO tx_intent(turn,sender,id,content,value_wei,data,gas_asked,state,nonce) VALUES(?,'s',?,'','0','',0,?,?)",
        nonce,
        id,
        state,
        nonce);
    db.update("INSERT INTO tx_attempt VALUES(?,?,'','0','0',?)", id, nonce, signedS * 1_000);
  }
}
