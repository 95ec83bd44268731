package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Set;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.DowntimeStore;
import network.assay.oracle.node.store.InferenceSchema;
import network.assay.oracle.node.store.OpeningStore;
import network.assay.oracle.node.store.OpeningStore.Held;
import network.assay.oracle.node.store.OpeningStore.Verdict;
import network.assay.oracle.node.store.Schema;
import network.assay.oracle.node.store.SharedStore;
import network.assay.oracle.node.store.WindowStore;
import network.assay.oracle.node.store.WindowStore.Acknowledged;
import network.assay.oracle.node.testing.TestPostgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The inference tables are added to a store of the previous release, in both databases. */
@Tag("integration")
class InferenceStoreTest {
  private static final Bytes32 WINDOW = Keccak.hashUtf8("window");
  private static final Bytes32 REQUEST = Keccak.hashUtf8("request");
  private static final Bytes32 LEAF = Keccak.hashUtf8("leaf");
  private static final Bytes32 OLD = Keccak.hashUtf8("stored before the upgrade");
  private static final byte[] BYTES = {1, 2, 3};

  @Test
  void inTheNodesFile(@TempDir Path folder) {
    try (Store store = SqliteStore.open(folder.resolve("oracle.db"))) {
      migrateAndUse(store);
    }
  }

  @Test
  void inTheSharedDatabase() throws IOException {
    try (TestPostgres postgres = TestPostgres.start();
        SharedStore store = SharedStore.connect(postgres.access(600_000))) {
      assertThat(store.take("one")).isTrue();
      migrateAndUse(store);
    }
  }

  private static void migrateAndUse(Store store) {
    store.migrate(Schema.COMPONENT, Schema.STEPS);
    Bytes32 report = store.inTransaction(tx -> CommitteeStore.claim(tx, 1, 1, LEAF));
    storeAsRelease040(store);
    store.migrate(InferenceSchema.COMPONENT, InferenceSchema.STEPS);
    store.migrate(InferenceSchema.COMPONENT, InferenceSchema.STEPS);
    store.inTransaction(tx -> {
      assertThat(CommitteeStore.claim(tx, 1, 1, WINDOW)).isEqualTo(report);
      readRelease040(tx);
      useWindows(tx);
      useOpenings(tx);
      useDowntime(tx);
      return true;
    });
  }

  private static void storeAsRelease040(Store store) {
    store.migrate(InferenceSchema.COMPONENT, InferenceSchema.STEPS.subList(0, 6));
    store.inTransaction(tx -> {
      WindowStore.putWindow(
          tx, new Acknowledged(OLD, Address.ZERO, LEAF, Signature.NONE, 1), BYTES);
      JdbcClient jdbc = JdbcClient.create(new SingleConnectionDataSource(tx, true));
      jdbc.sql("INSERT INTO inference_request VALUES(?,?,?,0,?)")
          .params(OLD.toArray(), OLD.toArray(), BYTES, BYTES)
          .update();
      return jdbc.sql("INSERT INTO inference_opening VALUES(?,?,?,?,0,1,2,0,7,?)")
          .params(OLD.toArray(), OLD.toArray(), OLD.toArray(), Address.ZERO.toArray(), BYTES)
          .update();
    });
  }

  private static void readRelease040(Connection tx) {
    assertThat(OpeningStore.all(tx))
        .containsExactly(
            new Held(
                OLD,
                OLD,
                OLD,
                Address.ZERO,
                false,
                1,
                BYTES.length,
                new Verdict(AuditResult.FAILED, false, 7)));
    assertThat(WindowStore.request(tx, OLD).orElseThrow().result()).contains(BYTES);
    assertThat(WindowStore.request(tx, OLD).orElseThrow().ratio()).isEmpty();
    OpeningStore.delete(tx, OLD);
    WindowStore.archive(tx, OLD, Set.of());
  }

  private static void useWindows(Connection tx) {
    Acknowledged window = new Acknowledged(WINDOW, Address.ZERO, LEAF, Signature.NONE, 100);
    WindowStore.putWindow(tx, window, BYTES);
    assertThat(WindowStore.putRequest(tx, REQUEST, WINDOW, BYTES)).isTrue();
    assertThat(WindowStore.putRequest(tx, REQUEST, WINDOW, BYTES)).isFalse();
    WindowStore.putResult(tx, REQUEST, BYTES);
    WindowStore.putRatio(tx, REQUEST, BYTES);
    assertThat(WindowStore.pruneOne(tx, 101)).as("the earlier release's window").isTrue();
    assertThat(WindowStore.pruneOne(tx, 101)).isFalse();
    assertThat(WindowStore.unarchived(tx)).containsExactly(window);
    assertThat(WindowStore.proposal(tx, WINDOW)).contains(BYTES);

    WindowStore.archive(tx, WINDOW, Set.of(REQUEST));
    assertThat(WindowStore.pruneOne(tx, 100)).isFalse();
    assertThat(WindowStore.unarchived(tx)).isEmpty();
    assertThat(WindowStore.request(tx, REQUEST).orElseThrow().selected()).isTrue();
    assertThat(WindowStore.request(tx, REQUEST).orElseThrow().result()).contains(BYTES);
    assertThat(WindowStore.request(tx, REQUEST).orElseThrow().ratio()).contains(BYTES);

    WindowStore.putWindow(
        tx, new Acknowledged(LEAF, Address.ZERO, LEAF, Signature.NONE, 99), BYTES);
    WindowStore.archive(tx, LEAF, Set.of());
    assertThat(WindowStore.pruneOne(tx, 101)).isTrue();
    assertThat(WindowStore.window(tx, WINDOW))
        .as("the older one goes first, and alone")
        .isPresent();
    assertThat(WindowStore.pruneOne(tx, 101)).isTrue();
    assertThat(WindowStore.window(tx, WINDOW)).isEmpty();
    assertThat(WindowStore.request(tx, REQUEST)).isEmpty();
  }

  private static void useDowntime(Connection tx) {
    DowntimeStore.add(tx, Bytes32.ZERO, DowntimeStore.beat(tx, 10));
    DowntimeStore.add(tx, Bytes32.ZERO, DowntimeStore.beat(tx, 20));
    assertThat(DowntimeStore.since(tx, LEAF, 20)).containsExactly(new DowntimeStore.Period(0, 20));
    assertThat(DowntimeStore.prune(tx, 21)).isOne();
  }

  private static void useOpenings(Connection tx) {
    Held held =
        new Held(LEAF, REQUEST, WINDOW, Address.ZERO, false, 100, BYTES.length, Verdict.PENDING);
    OpeningStore.insert(tx, held, BYTES);
    assertThat(OpeningStore.all(tx)).containsExactly(held);
    Held decided =
        held.asComplaint()
            .with(
                new Verdict(
                    AuditResult.FAILED,
                    true,
                    0xFFFF_FFFFL,
                    true,
                    new OpeningStore.Ratio(0xFFFF_FFFFL, 64)));
    OpeningStore.update(tx, decided);
    assertThat(OpeningStore.all(tx)).containsExactly(decided);
    assertThat(OpeningStore.message(tx, LEAF)).contains(BYTES);
    OpeningStore.delete(tx, LEAF);
    assertThat(OpeningStore.all(tx)).isEmpty();
  }
}
