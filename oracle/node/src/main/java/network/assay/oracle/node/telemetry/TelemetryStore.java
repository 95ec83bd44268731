package network.assay.oracle.node.telemetry;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.oracle.report.telemetry.BatchExchange;

/** The file telemetry.db: every input by its hash, and the batches that this oracle accepted. */
public final class TelemetryStore implements AutoCloseable {
  private static final List<String> STEPS =
      List.of(
          "CREATE TABLE input(hash BLOB PRIMARY KEY, stored_s INTEGER NOT NULL,"
              + " bytes BLOB NOT NULL) STRICT",
          "CREATE INDEX input_by_age ON input(stored_s)",
          "CREATE TABLE accepted(seq INTEGER PRIMARY KEY AUTOINCREMENT, slot INTEGER NOT NULL,"
              + " device BLOB NOT NULL, digest BLOB NOT NULL, UNIQUE(slot, device, digest)) STRICT");

  /** Rows deleted in one transaction, so that intake gets the store in between. */
  private static final int PRUNE_ROWS = 500;

  /** A batch that has passed every check. */
  record Checked(BatchId id, byte[] envelope) {}

  /** What became of a checked batch. */
  enum Outcome {
    STORED,
    DUPLICATE,
    SLOT_FULL,
    LATE,
    OVER_CAPACITY
  }

  private final SqliteStore store;
  private final Schedule schedule;
  private final TelemetryChain chain;

  /** Batches in each open slot. It is used only inside transactions. */
  private final Map<Long, Long> slotSizes = new HashMap<>();

  public TelemetryStore(Path folder, TelemetryChain chain) {
    this.store = SqliteStore.open(folder.resolve("telemetry.db"));
    this.schedule = chain.schedule();
    this.chain = chain;
    try {
      store.migrate("telemetry", STEPS);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Stores batches with one sync to disk. The deadline is checked inside the transaction, so a
   * batch is either in the hour's list or refused.
   */
  List<Outcome> accept(List<Checked> batches) {
    return store.inTransaction(tx -> {
      long nowS = chain.nowS();
      slotSizes.keySet().removeIf(slot -> slot < firstOpenSlot(nowS));
      return batches.stream().map(batch -> accept(tx, batch, nowS)).toList();
    });
  }

  private Outcome accept(Connection tx, Checked batch, long nowS) {
    BatchId id = batch.id();
    Outcome outcome = outcome(tx, id, nowS);
    if (outcome == Outcome.STORED) {
      String insert = "INSERT INTO accepted(slot, device, digest) VALUES(?,?,?)";
      sql(tx, insert, id.slot(), id.device(), id.digest()).update();
      keep(tx, id.digest(), batch.envelope(), nowS);
      slotSizes.merge(id.slot(), 1L, Long::sum);
    }
    return outcome;
  }

  private Outcome outcome(Connection tx, BatchId id, long nowS) {
    if (id.slot() < firstOpenSlot(nowS)) {
      return Outcome.LATE;
    }
    List<Bytes32> held =
        sql(tx, "SELECT digest FROM accepted WHERE slot=? AND device=?", id.slot(), id.device())
            .query((row, _) -> Bytes32.of(row.getBytes(1)))
            .list();
    if (held.contains(id.digest())) {
      return Outcome.DUPLICATE;
    }
    if (held.size() >= BatchList.PER_SLOT_MAX) {
      return Outcome.SLOT_FULL;
    }
    long size =
        slotSizes.computeIfAbsent(
            id.slot(),
            slot ->
                sql(tx, "SELECT count(*) FROM accepted WHERE slot=?", slot)
                    .query(Long.class)
                    .single());
    return size < slotCapacity() ? Outcome.STORED : Outcome.OVER_CAPACITY;
  }

  private long slotCapacity() {
    return BatchList.IDS_MAX / schedule.slotsPerHour();
  }

  /** A slot stays open until the next one has ended. */
  long firstOpenSlot(long nowS) {
    return schedule.slotAt(nowS) - 1;
  }

  /** The batches that {@link #accept} would store now. */
  List<BatchId> lacking(List<BatchId> ids) {
    return store.inTransaction(tx -> {
      long nowS = chain.nowS();
      return ids.stream()
          .filter(id -> id.slot() <= schedule.slotAt(nowS) + 1)
          .filter(id -> outcome(tx, id, nowS) == Outcome.STORED)
          .toList();
    });
  }

  /**
   * A cursor beyond the end belongs to another database, such as a failed node's, and starts over.
   * Batches of open slots are among the last three slots' rows, which bounds the scan.
   */
  BatchExchange.Page page(long cursor) {
    return store.inTransaction(tx -> {
      long end = sql(tx, "SELECT ifnull(max(seq), 0) FROM accepted").query(Long.class).single();
      List<BatchId> ids = new ArrayList<>();
      List<Long> sequence =
          sql(
                  tx,
                  "SELECT device, slot, digest, seq FROM accepted WHERE +slot>=? AND seq>?"
                      + " ORDER BY seq LIMIT ?",
                  firstOpenSlot(chain.nowS()),
                  Math.max(cursor > end ? 0 : cursor, end - 3 * slotCapacity()),
                  BatchExchange.PAGE_IDS_MAX)
              .query((row, _) -> {
                ids.add(id(row));
                return row.getLong(4);
              })
              .list();
      return new BatchExchange.Page(sequence.isEmpty() ? end : sequence.getLast(), ids);
    });
  }

  List<Long> hoursWithBatches(long first, long last) {
    String any = "SELECT EXISTS(SELECT 1 FROM accepted WHERE slot BETWEEN ? AND ?)";
    return store.inTransaction(tx ->
        LongStream.rangeClosed(first, last)
            .filter(hour ->
                sql(tx, any, schedule.firstSlot(hour), schedule.lastSlot(hour))
                    .query(Boolean.class)
                    .single())
            .boxed()
            .toList());
  }

  List<BatchId> accepted(long hour) {
    String all = "SELECT device, slot, digest FROM accepted WHERE slot BETWEEN ? AND ?";
    return store.inTransaction(tx ->
        sql(tx, all, schedule.firstSlot(hour), schedule.lastSlot(hour))
            .query((row, _) -> id(row))
            .list());
  }

  private static BatchId id(ResultSet row) throws SQLException {
    return new BatchId(Address.of(row.getBytes(1)), row.getLong(2), Bytes32.of(row.getBytes(3)));
  }

  void keep(Map<Bytes32, byte[]> inputs) {
    store.inTransaction(tx -> {
      long nowS = chain.nowS();
      inputs.forEach((hash, bytes) -> keep(tx, hash, bytes, nowS));
      return true;
    });
  }

  private static void keep(Connection tx, Bytes32 hash, byte[] bytes, long nowS) {
    sql(tx, "INSERT OR IGNORE INTO input VALUES(?,?,?)", hash, nowS, bytes).update();
  }

  Optional<byte[]> input(Bytes32 hash) {
    return store.inTransaction(tx ->
        sql(tx, "SELECT bytes FROM input WHERE hash=?", hash)
            .query((row, _) -> row.getBytes(1))
            .optional());
  }

  /** Deletes old inputs, and the ids of hours that can no longer be reported. */
  void prune(long inputsBeforeS, long idsBeforeHour) {
    drain("input", "stored_s", inputsBeforeS);
    drain("accepted", "slot", schedule.firstSlot(idsBeforeHour));
  }

  private void drain(String table, String column, long before) {
    String delete =
        "DELETE FROM %s WHERE rowid IN (SELECT rowid FROM %s WHERE %s<? LIMIT ?)"
            .formatted(table, table, column);
    int deleted = PRUNE_ROWS;
    while (deleted == PRUNE_ROWS) {
      deleted = store.inTransaction(tx -> sql(tx, delete, before, PRUNE_ROWS).update());
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
