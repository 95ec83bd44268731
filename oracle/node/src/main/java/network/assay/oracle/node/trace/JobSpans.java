package network.assay.oracle.node.trace;

/** Receives the time that a job spent in each phase. Implementations must not block. */
@FunctionalInterface
public interface JobSpans {
  JobSpans NONE = (jobId, name, fromMs, toMs, note) -> {};

  /** The name of the parent span, which covers the whole job. */
  String WHOLE = "job";

  /**
   * Records a finished span.
   *
   * @param name the phase's name, or {@link #WHOLE}
   * @param fromMs the start, in Unix milliseconds of the local clock
   * @param note what the job waited for, or how it ended
   */
  void span(long jobId, String name, long fromMs, long toMs, String note);
}
