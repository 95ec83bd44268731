package network.assay.coordinator.client.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.protocol.JobSpec;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.DecryptedResult;

/** Waits for a program's files, which its provider uploads only after the verdict has paid. */
final class Delivery {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private Delivery() {}

  /** Empty if the job has no verified result. */
  static Optional<DecryptedResult> await(ConsumerClient client, String id, PrintWriter err) {
    long endNs = System.nanoTime() + TIMEOUT.toNanos();
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return client.result(id);
      } catch (ConsumerException e) {
        if (!e.reason().equals("NO_SUCH_OBJECT")
            || System.nanoTime() - endNs > 0
            || !isProgram(client, id)) {
          throw e;
        }
        if (isFirst) {
          err.println(
              "Waiting up to %d minutes for the provider to upload the result's files."
                  .formatted(TIMEOUT.toMinutes()));
          err.flush();
        }
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
      }
    }
  }

  /** Any other job's files are there before its verdict, so a missing one has expired. */
  private static boolean isProgram(ConsumerClient client, String id) {
    String orderHash = client.status(id).orderHash();
    return client.orders().stream()
        .anyMatch(order ->
            order.orderHash().equals(orderHash)
                && JobSpec.parse(order.spec().getBytes(UTF_8)).isReplayed());
  }
}
