package network.assay.testchain.bench.busy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One request, as its client saw it.
 *
 * @param previous when the conversation's last answer began; empty if it has none yet
 * @param isDiscounted whether at least 90 % of the earlier conversation cost the cached price
 */
record Turn(
    Optional<Instant> previous,
    Instant sent,
    Optional<Instant> firstToken,
    Instant ended,
    int promptTokens,
    boolean isDiscounted,
    Optional<String> failure) {
  boolean isAnswered() {
    return failure.isEmpty();
  }

  long firstTokenMs() {
    return Duration.between(sent, firstToken.orElseThrow()).toMillis();
  }
}
