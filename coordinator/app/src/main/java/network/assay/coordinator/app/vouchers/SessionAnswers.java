package network.assay.coordinator.app.vouchers;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import network.assay.coordinator.app.problem.RefusedException;

/** Waits for a device's response, and rethrows the cause if the call failed. */
final class SessionAnswers {
  private SessionAnswers() {}

  static <T> T join(CompletableFuture<T> answer) {
    try {
      return answer.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      if (e.getCause() instanceof TimeoutException) {
        throw RefusedException.unavailable(
            "DEVICE_SILENT", "The device timed out. The voucher may be used again.");
      }
      throw e;
    }
  }
}
