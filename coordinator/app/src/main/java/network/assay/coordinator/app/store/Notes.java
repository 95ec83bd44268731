package network.assay.coordinator.app.store;

import java.util.List;

/** Stores human-readable progress notes on a job, from the coordinator and from agents. */
public final class Notes {
  /** The most notes kept per job; later ones are dropped. A normal job has about ten. */
  private static final int NOTES_MAX = 200;

  private Notes() {}

  /** One entry in a job's timeline. Its {@code source} is "coordinator" or "agent". */
  public record Note(long atMs, String source, String phase, String text) {}

  public static void add(Transaction tx, long jobId, Note note) {
    tx.sql(
            "INSERT INTO notes(job_id, at_ms, source, phase, text) SELECT ?,?,?,?,?"
                + " WHERE (SELECT count(*) FROM notes WHERE job_id=?) < ?",
            jobId,
            note.atMs(),
            note.source(),
            note.phase(),
            note.text(),
            jobId,
            NOTES_MAX)
        .update();
  }

  public static List<Note> of(Transaction tx, long jobId) {
    return tx.sql("SELECT at_ms, source, phase, text FROM notes WHERE job_id=? ORDER BY id", jobId)
        .query((row, _) ->
            new Note(row.getLong(1), row.getString(2), row.getString(3), row.getString(4)))
        .list();
  }

  /**
   * Returns the phase of the job's latest coordinator note whose phase is {@code one} or {@code
   * other}. Returns "" if no such note exists.
   */
  public static String last(Transaction tx, long jobId, String one, String other) {
    List<String> newest =
        tx.sql(
                "SELECT phase FROM notes WHERE job_id=? AND source='coordinator' AND phase IN (?,?)"
                    + " ORDER BY id DESC LIMIT 1",
                jobId,
                one,
                other)
            .query((row, _) -> row.getString(1))
            .list();
    return newest.isEmpty() ? "" : newest.getFirst();
  }
}
