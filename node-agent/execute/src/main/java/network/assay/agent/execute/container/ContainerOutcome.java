package network.assay.agent.execute.container;

import java.util.List;
import java.util.OptionalInt;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;

/**
 * What came of a container.
 *
 * @param exitCode of its first process; 128 + n where signal n ended it; empty where nothing ran
 * @param detail a sentence for people
 * @param outputs by path, ascending; empty unless it {@linkplain #delivered() delivered}, or its
 *     consumer pays for a failure
 * @param assignedGpus the identifiers of its GPUs if a cluster chose them; otherwise empty
 * @param limitsHit a sentence for each limit that it met, whether or not that ended it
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
   * What it wrote to stdout and stderr, as it came.
   *
   * @param bytes how much is kept: at most the limit
   * @param cut whether there was more
   * @param root content root of what is kept
   */
  public record Log(long bytes, boolean cut, Bytes32 root) {
    /** Nothing was written. */
    public static Log empty() {
      return new Log(0, false, ContentRoot.of(new byte[0]));
    }
  }

  public ContainerOutcome {
    outputs = List.copyOf(outputs);
    assignedGpus = List.copyOf(assignedGpus);
    limitsHit = List.copyOf(limitsHit);
  }

  /** Of a container that had exactly the devices of its specification. */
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

  /** Nothing ran, for this reason. */
  public static ContainerOutcome notRun(EndReason reason, String detail) {
    return new ContainerOutcome(
        reason, OptionalInt.empty(), detail, Counters.unknown(), List.of(), Log.empty(), 0);
  }

  public boolean succeeded() {
    return reason == EndReason.EXITED && exitCode.orElse(-1) == 0;
  }

  /** Whether what it left is a result: it succeeded, or its paid time was over. */
  public boolean delivered() {
    return succeeded() || reason == EndReason.ENDED;
  }

  /** Whether the program ran, and the machine gave it what was ordered. */
  public boolean ran() {
    return exitCode.isPresent() && reason != EndReason.DEVICE_MISSING && reason != EndReason.KILLED;
  }

  /** The same run as a failure, without outputs. */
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
