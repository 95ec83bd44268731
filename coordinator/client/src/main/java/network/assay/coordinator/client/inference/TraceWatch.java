package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.ToLongFunction;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/**
 * Notices when a streamed reasoning trace passes its budget. A device joins tokens into deltas, so
 * the trace is counted with the model's tokenizer, and only when it could have passed the budget.
 */
final class TraceWatch {
  /** Limits the number of counts just below the budget. */
  private static final int STEP_BYTES_MIN = 32;

  private static final int USUAL_TOKEN_BYTES = 4;

  private final long budgetTokens;
  private final ToLongFunction<String> counter;
  private final StringBuilder trace = new StringBuilder();
  private long bytes;
  private long countAboveBytes;

  TraceWatch(long budgetTokens, ToLongFunction<String> counter) {
    this.budgetTokens = budgetTokens;
    this.counter = counter;
    this.countAboveBytes = budgetTokens;
  }

  /** Reads the next chunk, and returns whether the trace goes on beyond the budget. */
  boolean isPassedBy(JsonNode chunk) {
    JsonNode delta = chunk.at("/choices/0/delta");
    String piece = delta.path(CutTrace.FIELD).asString("");
    boolean answers = !delta.path("content").asString("").isEmpty() || delta.has("tool_calls");
    if (piece.isEmpty() || answers) {
      return false;
    }
    trace.append(piece);
    bytes += piece.getBytes(UTF_8).length;
    if (bytes <= countAboveBytes) {
      return false;
    }
    long left = budgetTokens - count();
    // A token has at least one byte.
    countAboveBytes = bytes + Math.max(left, STEP_BYTES_MIN);
    return left < 0;
  }

  /** A failed count must neither lose a paid answer nor lift the budget. */
  private long count() {
    try {
      return counter.applyAsLong(trace.toString());
    } catch (RequestRefused _) {
      return bytes / USUAL_TOKEN_BYTES;
    }
  }
}
