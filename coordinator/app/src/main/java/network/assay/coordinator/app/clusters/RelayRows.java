package network.assay.coordinator.app.clusters;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.coordinator.app.store.Transaction;

/** The clusters and their relays' key, which all replicas share. */
final class RelayRows {
  private RelayRows() {}

  record Key(String privateKey, String publicKey, boolean imported) {}

  record Cluster(
      int slot,
      String authority,
      String certificate,
      List<String> revoked,
      String endpoint,
      long generation) {
    /** Empty while the relay waits for its start. */
    Optional<RelayRoute> route() {
      return generation == 0
          ? Optional.empty()
          : Optional.of(new RelayRoute(endpoint, generation, revoked));
    }
  }

  /** Running clusters have signed an imported key, so it replaces one that a new replica made. */
  static void offerKey(Transaction tx, Key key) {
    tx.sql(
            """
            INSERT INTO cluster_relay_key AS old VALUES (true, ?, ?, ?) ON CONFLICT (only_row) DO UPDATE
            SET private_key=excluded.private_key, public_key=excluded.public_key, imported=true
            WHERE excluded.imported AND NOT old.imported
            """,
            key.privateKey(),
            key.publicKey(),
            key.imported())
        .update();
  }

  static Key key(Transaction tx) {
    return tx.sql("SELECT private_key, public_key, imported FROM cluster_relay_key")
        .query(Key.class)
        .single();
  }

  /** Serialises changes of clusters. They need no flush, because the next reports repeat them. */
  static void lock(Transaction tx) {
    tx.sql("SET LOCAL synchronous_commit=off").update();
    var _ = tx.sql("SELECT pg_advisory_xact_lock(hashtext('cluster_relays'))").query().listOfRows();
  }

  static List<Cluster> all(Transaction tx) {
    return tx.sql("SELECT * FROM cluster_relays").query((row, _) -> read(row)).list();
  }

  /** Certificates are public, so another wallet's rental with the same one is another cluster. */
  static Optional<Cluster> find(Transaction tx, Address wallet, String authority) {
    return tx.sql("SELECT * FROM cluster_relays WHERE wallet=? AND authority=?", wallet, authority)
        .query((row, _) -> read(row))
        .optional();
  }

  static List<Address> wallets(Transaction tx) {
    return tx.sql("SELECT wallet FROM cluster_relays")
        .query((row, _) -> Address.of(row.getBytes(1)))
        .list();
  }

  /** Gives a new cluster the lowest free slot. */
  static Cluster add(Transaction tx, Address wallet, ClusterTerms terms) {
    return tx.sql(
            """
            INSERT INTO cluster_relays(slot, wallet, authority, certificate)
            SELECT min(n), ?, ?, ? FROM generate_series(0, (SELECT count(*) FROM cluster_relays)) n
            WHERE n NOT IN (SELECT slot FROM cluster_relays) RETURNING *
            """,
            wallet,
            terms.authority(),
            terms.relayCertificate())
        .query((row, _) -> read(row))
        .single();
  }

  /** Notes a node's paid report. A new revocation makes the relay wait for a restart. */
  static void billed(Transaction tx, Cluster cluster, long jobId, List<String> more, long nowMs) {
    tx.sql(
            "INSERT INTO cluster_nodes VALUES (?,?,?) ON CONFLICT (job_id) DO UPDATE SET billed_at_ms=excluded.billed_at_ms",
            jobId,
            cluster.slot(),
            nowMs)
        .update();
    Set<String> revoked = new TreeSet<>(cluster.revoked());
    more.stream().takeWhile(_ -> revoked.size() < ClusterTerms.REVOKED_MAX).forEach(revoked::add);
    if (revoked.size() > cluster.revoked().size()) {
      tx.sql(
              "UPDATE cluster_relays SET revoked=?, generation=0 WHERE slot=?",
              revoked.toArray(String[]::new),
              cluster.slot())
          .update();
    }
  }

  static Optional<Cluster> started(Transaction tx, int slot, String endpoint, long nowMs) {
    return tx.sql(
            "UPDATE cluster_relays SET endpoint=?, generation=greatest(?, generation+1) WHERE slot=? RETURNING *",
            endpoint,
            nowMs,
            slot)
        .query((row, _) -> read(row))
        .optional();
  }

  static void retire(Transaction tx, long jobId) {
    tx.sql("DELETE FROM cluster_nodes WHERE job_id=?", jobId).update();
  }

  /** Drops the clusters without a paid report since then, and those beyond the firewall's ports. */
  static void expire(Transaction tx, long sinceMs, int slots) {
    lock(tx);
    tx.sql("DELETE FROM cluster_nodes WHERE billed_at_ms<?", sinceMs).update();
    tx.sql(
            "DELETE FROM cluster_relays WHERE slot>=? OR slot NOT IN (SELECT slot FROM cluster_nodes)")
        .param(slots)
        .update();
  }

  private static Cluster read(ResultSet row) throws SQLException {
    return new Cluster(
        row.getInt("slot"),
        row.getString("authority"),
        row.getString("certificate"),
        List.of((String[]) row.getArray("revoked").getArray()),
        row.getString("endpoint"),
        row.getLong("generation"));
  }
}
