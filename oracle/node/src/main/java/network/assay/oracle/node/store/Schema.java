package network.assay.oracle.node.store;

import java.util.List;

/** The node's schema migrations. Each is applied once, in order. Never edit a released step. */
public final class Schema {
  public static final String COMPONENT = "oracle-node";

  public static final List<String> STEPS =
      List.of(
          // Binds the database to one key and chain, as its signing history is valid for no other.
          """
          CREATE TABLE identity(
            one INTEGER PRIMARY KEY CHECK(one = 1), oracle BLOB NOT NULL, chain_id INTEGER NOT NULL, committee BLOB NOT NULL
          ) STRICT\
          """,
          """
          CREATE TABLE bundle(
            job_id INTEGER NOT NULL, hash BLOB NOT NULL, bytes BLOB NOT NULL, stored_at_s INTEGER NOT NULL,
            PRIMARY KEY(job_id, hash)
          ) STRICT\
          """,
          """
          CREATE TABLE ack(
            job_id INTEGER PRIMARY KEY, epoch INTEGER NOT NULL, bundle_hash BLOB NOT NULL, signature BLOB NOT NULL
          ) STRICT\
          """,
          """
          CREATE TABLE draw_seed(
            job_id INTEGER NOT NULL, bundle_hash BLOB NOT NULL, seed BLOB NOT NULL, PRIMARY KEY(job_id, bundle_hash)
          ) STRICT\
          """,
          """
          CREATE TABLE certificate(
            job_id INTEGER PRIMARY KEY, bundle_hash BLOB NOT NULL, message BLOB NOT NULL
          ) STRICT\
          """,
          """
          CREATE TABLE draw_reveal(
            job_id INTEGER NOT NULL, oracle BLOB NOT NULL, words BLOB NOT NULL, signature BLOB NOT NULL,
            PRIMARY KEY(job_id, oracle)
          ) STRICT\
          """,
          """
          CREATE TABLE opening(
            job_id INTEGER NOT NULL, hash BLOB NOT NULL, message BLOB NOT NULL, PRIMARY KEY(job_id, hash)
          ) STRICT\
          """,
          """
          CREATE TABLE telemetry_nonce(
            job_id INTEGER PRIMARY KEY, device BLOB NOT NULL, words BLOB NOT NULL, signature BLOB NOT NULL
          ) STRICT\
          """,
          """
          CREATE TABLE telemetry(
            job_id INTEGER NOT NULL, seq INTEGER NOT NULL, digest BLOB NOT NULL, words BLOB NOT NULL,
            signature BLOB NOT NULL, PRIMARY KEY(job_id, seq)
          ) STRICT\
          """,
          """
          CREATE TABLE telemetry_conflict(job_id INTEGER PRIMARY KEY, message BLOB NOT NULL) STRICT\
          """,
          """
          CREATE TABLE job(
            job_id INTEGER PRIMARY KEY, epoch INTEGER NOT NULL, phase TEXT NOT NULL, note TEXT NOT NULL,
            bundle_hash BLOB NOT NULL, attempt INTEGER NOT NULL, verdict BLOB, leaf BLOB, findings TEXT NOT NULL,
            seq INTEGER, closed INTEGER NOT NULL, changed_at_s INTEGER NOT NULL
          ) STRICT\
          """,
          "CREATE INDEX job_open ON job(closed, changed_at_s)",
          """
          CREATE TABLE committee_record(
            ord INTEGER PRIMARY KEY AUTOINCREMENT, epoch INTEGER NOT NULL, seq INTEGER NOT NULL, kind TEXT NOT NULL,
            bytes BLOB NOT NULL
          ) STRICT\
          """,
          "CREATE INDEX committee_record_epoch ON committee_record(epoch, ord)",
          // The primary key ensures that at most one report is signed for each (epoch, seq).
          """
          CREATE TABLE report_claim(
            epoch INTEGER NOT NULL, seq INTEGER NOT NULL, digest BLOB NOT NULL, PRIMARY KEY(epoch, seq)
          ) STRICT\
          """,
          """
          CREATE TABLE decision(
            epoch INTEGER NOT NULL, seq INTEGER NOT NULL, message BLOB NOT NULL, reported INTEGER NOT NULL,
            PRIMARY KEY(epoch, seq)
          ) STRICT\
          """,
          """
          CREATE TABLE equivocation(
            ord INTEGER PRIMARY KEY AUTOINCREMENT, signer BLOB NOT NULL, kind TEXT NOT NULL, first_words BLOB NOT NULL,
            first_signature BLOB NOT NULL, second_words BLOB NOT NULL, second_signature BLOB NOT NULL, seen_at_s INTEGER NOT NULL
          ) STRICT\
          """,
          // The peers' own verdicts on the jobs of each decision, kept only for diagnostics.
          """
          CREATE TABLE seen(
            epoch INTEGER NOT NULL, seq INTEGER NOT NULL, at_s INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY(epoch, seq)
          ) STRICT\
          """,
          // The two conflicting observations, with Merkle paths to the roots that were signed.
          "ALTER TABLE equivocation ADD COLUMN first_shown BLOB NOT NULL DEFAULT x''",
          "ALTER TABLE equivocation ADD COLUMN second_shown BLOB NOT NULL DEFAULT x''",
          // Speeds up deleting the votes that a decision makes obsolete.
          "CREATE INDEX committee_record_vote ON committee_record(epoch, seq) WHERE kind = 'VOTE'",
          // Whether this node reached its verdict after the committee's decision.
          "ALTER TABLE job ADD COLUMN late INTEGER NOT NULL DEFAULT 0",
          // Speeds up deleting the observations of decided jobs.
          "CREATE INDEX committee_record_observed ON committee_record(epoch, seq) WHERE kind = 'OBSERVED'",
          // Finds the decisions without a report on chain, without reading their large rows.
          "CREATE INDEX decision_reported ON decision(reported, epoch, seq)",
          // The arrival time, for pruning the telemetry of jobs that never upload a bundle.
          "ALTER TABLE telemetry ADD COLUMN stored_at_s INTEGER NOT NULL DEFAULT 0",
          "ALTER TABLE telemetry_nonce ADD COLUMN stored_at_s INTEGER NOT NULL DEFAULT 0",
          "CREATE INDEX telemetry_stored ON telemetry(stored_at_s)",
          "CREATE INDEX telemetry_nonce_stored ON telemetry_nonce(stored_at_s)",
          // Removes duplicates: decisions are stored in their own table.
          "DELETE FROM committee_record WHERE kind = 'DECIDED'",
          // The sequence number of the job's latest decision. Unlike seq, it is never cleared.
          "ALTER TABLE job ADD COLUMN last_seq INTEGER",
          "UPDATE job SET last_seq = seq",
          // Rebuilds the job table with the job number as its primary key.
          JobNumbers.TABLE,
          "INSERT INTO job_number(job_id) SELECT job_id FROM job ORDER BY changed_at_s ON CONFLICT DO NOTHING",
          """
          CREATE TABLE numbered_job(
            ord INTEGER PRIMARY KEY, job_id INTEGER NOT NULL, epoch INTEGER NOT NULL, phase TEXT NOT NULL,
            note TEXT NOT NULL, bundle_hash BLOB NOT NULL, attempt INTEGER NOT NULL, verdict BLOB, leaf BLOB,
            findings TEXT NOT NULL, seq INTEGER, closed INTEGER NOT NULL, changed_at_s INTEGER NOT NULL,
            late INTEGER NOT NULL DEFAULT 0, last_seq INTEGER
          ) STRICT\
          """,
          "INSERT INTO numbered_job SELECT n.ord, job.* FROM job JOIN job_number n ON n.job_id=job.job_id ORDER BY n.ord",
          "DROP TABLE job",
          "ALTER TABLE numbered_job RENAME TO job",
          "CREATE INDEX job_open ON job(closed, changed_at_s)",
          // This index only slows writes: the table is small, and is read in order only at startup.
          "DROP INDEX committee_record_epoch",
          // The seconds that this node has already waited for the device to deliver this sample.
          "ALTER TABLE draw_reveal ADD COLUMN waited_s INTEGER NOT NULL DEFAULT 0",
          // When this node revealed its own sample seed, in Unix seconds of the local clock.
          "ALTER TABLE draw_reveal ADD COLUMN revealed_at_s INTEGER NOT NULL DEFAULT 0");

  private Schema() {}
}
