package network.assay.coordinator.client.program;

import network.assay.coordinator.client.JobStatus;

/**
 * Why a program's job gave no result. It follows from the job's state and verdict, and never from a
 * provider's words.
 */
enum JobFailure {
  FRAUD("FRAUD: the oracles' re-run gave another result."),
  NOT_VERIFIED("the oracles could not verify it."),
  NOT_DELIVERED("its provider gave up or ran out of time."),
  UNPLACED("no device took it."),
  DEVICE_GONE("its device is gone.");

  private static final int NOTE_CHARS_MAX = 300;
  private final String text;

  JobFailure(String text) {
    this.text = text;
  }

  /** Of a job that is not paid, and for which its consumer has stopped waiting. */
  static JobFailure of(JobStatus status) {
    String verdict = status.newest().verdict();
    if (!verdict.isEmpty()) {
      return verdict.equals("FRAUD") ? FRAUD : NOT_VERIFIED;
    }
    if (!status.settled()) {
      return DEVICE_GONE;
    }
    return status.state().equals("UNPLACED") ? UNPLACED : NOT_DELIVERED;
  }

  /** A device that is only away may still return and be paid. */
  boolean isRefunded() {
    return this != DEVICE_GONE;
  }

  /** The job's last note may explain a failure to a person, so it is quoted. */
  String describe(JobStatus status) {
    String note = status.newest().lastNote();
    boolean explains = (this == NOT_DELIVERED || this == UNPLACED) && !note.isBlank();
    return explains
        ? text + " The last note was: " + note.substring(0, Math.min(note.length(), NOTE_CHARS_MAX))
        : text;
  }
}
