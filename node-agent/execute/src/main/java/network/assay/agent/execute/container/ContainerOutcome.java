package network.assay.agent.execute.container;

import java.util.List;
import java.util.OptionalInt;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;

/**
 * The result of running a container.
 *
 * @param exitCode the exit code of its first process: 128 + n after signal n, or empty if nothing
 *     ran
 * @param outputs the output files, sorted by path. A run that has not {@linkplain #delivered()
 *     delivered} a result has outputs only if the consumer also pays for failed runs.
 * @param assignedGpus the identifiers of its GPUs if a cluster chose them; otherwise empty
 * @param limitsHit one message for each limit that the container reached, even if it kept running
 */
public record ContainerOutcome(
    EndReason reason,
    OptionalInt exitCode,
    String detail,
    Counters counters,
    List<OutputFile> outputs,
    Log log,
    long wallMs,
    List<String> assignedGpus,
    List<String> limitsHit) {

  /**
   * Describes the container's captured stdout and stderr.
   *
   * @param bytes the size of the stored log, at most the limit
   * @param cut whether the log was truncated
   * @param root the content root of the stored log
   */
  public record Log(long bytes, boolean cut, Bytes32 root) {
    public static Log empty() {
      return new Log(0, false, ContentRoot.of(new byte[0]));
    }
  }

  public ContainerOutcome {
    outputs = List.copyOf(outputs);
    assignedGpus = List.copyOf(assignedGpus);
    limitsHit = List.copyOf(limitsHit);
  }

  public ContainerOutcome(
      EndReason reason,
      OptionalInt exitCode,
      String detail,
      Counters counters,
      List<OutputFile> outputs,
      Log log,
      long wallMs) {
    this(reason, exitCode, detail, counters, outputs, log, wallMs, List.of(), List.of());
  }

  public static ContainerOutcome notRun(EndReason reason, String detail) {
    return new ContainerOutcome(
        reason, OptionalInt.empty(), detail, Counters.unknown(), List.of(), Log.empty(), 0);
  }

  public boolean succeeded() {
    return reason == EndReason.EXITED && exitCode.orElse(-1) == 0;
  }

  /** Whether the outputs count as a result: the container succeeded, or its paid time ended. */
  public boolean delivered() {
    return succeeded() || reason == EndReason.ENDED;
  }

  /** Returns whether the program ran with all requested devices, and was not killed externally. */
  public boolean ran() {
    return exitCode.isPresent() && reason != EndReason.DEVICE_MISSING && reason != EndReason.KILLED;
  }

  /** Returns a copy without outputs. A delivered result gets the reason OUTPUT_REFUSED. */
  public ContainerOutcome withoutOutputs() {
    return new ContainerOutcome(
        delivered() ? EndReason.OUTPUT_REFUSED : reason,
        exitCode,
        detail,
        counters,
        List.of(),
        log,
        wallMs,
        assignedGpus,
        limitsHit);
  }
}
