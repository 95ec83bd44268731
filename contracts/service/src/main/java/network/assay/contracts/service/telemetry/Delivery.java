package network.assay.contracts.service.telemetry;

import static java.util.stream.Collectors.joining;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** What each oracle replied to one batch, and a beacon for the next one. */
public record Delivery(List<Reply> replies, Optional<Beacon> beacon) {
  /**
   * One oracle's reply. Its texts are safe to print.
   *
   * @param reason a {@link BatchReceipt.Status}, an error code, or UNREACHABLE
   */
  public record Reply(URI oracle, boolean accepted, String reason, String detail) {}

  public Delivery {
    replies = List.copyOf(replies);
  }

  /** The number of oracles that hold the batch. */
  public int accepted() {
    return (int) replies.stream().filter(Reply::accepted).count();
  }

  /** One line that names each distinct refusal. */
  public String summary() {
    return "%d of %d oracles accepted the batch.".formatted(accepted(), replies.size())
        + replies.stream()
            .filter(reply -> !reply.accepted())
            .map(reply -> " " + reply.reason() + ": " + reply.detail())
            .distinct()
            .collect(joining());
  }
}
