package network.assay.oracle.inference.workload;

import java.util.OptionalInt;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.verify.Finding;

/** Re-runs responses for an oracle. Thread-safe. */
public interface Auditor extends AutoCloseable {
  /**
   * What a model is re-run on.
   *
   * @param problem why a GPU of this machine is not used; usually empty
   */
  record Device(String name, String problem) {}

  /** As of the engine's last test. It does not block. */
  default Device device() {
    return new Device("cpu", "");
  }

  /** The codec of the same model; it is closed with the auditor. */
  RequestCodec codec();

  /**
   * Runs the exact checks, then the model. Before it rejects an answer it runs the model again with
   * different batching. The finding is inconclusive only if the engine fails. Whatever a device
   * signs within {@link #contextTokens} passes or fails.
   */
  Finding audit(Call call, Answer answer);

  /** The same audit, with its measurement. */
  default Assessment assess(Call call, Answer answer) {
    return Assessment.of(audit(call, answer));
  }

  /** Whether this auditor can judge a request that names these rules. */
  default boolean judges(InferenceRules named) {
    return named.version() <= rules() || named.version() == InferenceRules.NEWEST;
  }

  /** The rules version that oracles announce for this model. */
  default int rules() {
    return InferenceRules.VERSION;
  }

  /**
   * Present if the engine puts all waiting audits through one slow pass. Callers then submit up to
   * so many at once, and do not let other models wait for them.
   */
  default OptionalInt auditsInOnePass() {
    return OptionalInt.empty();
  }

  /** Whether one pass reads the common start of texts once, even if their ends differ. */
  default boolean hasBranches() {
    return false;
  }

  /** False if each token would need a slow pass over the weights, as it does from disk. */
  default boolean answersQuestions() {
    return auditsInOnePass().isEmpty();
  }

  /**
   * The most tokens of prompt and answer together, if this oracle cannot re-run the model's whole
   * context.
   */
  default OptionalInt contextTokens() {
    return OptionalInt.empty();
  }

  /**
   * Audits only the first tokens of an answer whose audits stay inconclusive. A start that is
   * rejected decides the whole answer, so a forger cannot hide behind an end that stalls the
   * engine.
   */
  default Finding auditStart(Call call, Answer answer) {
    return Finding.inconclusive("This kind of model has no partial audit.");
  }

  /** Runs a fixed input through every part that an audit needs. Throws if one of them fails. */
  void testEngine();

  /** Whether the engine's process has exited. {@link #testEngine} starts it again. */
  default boolean hasExited() {
    return false;
  }

  /** A non-zero 32-bit hash of what the model reads. Replays of one prompt have the same tag. */
  long promptTag(Call call);

  @Override
  void close();
}
