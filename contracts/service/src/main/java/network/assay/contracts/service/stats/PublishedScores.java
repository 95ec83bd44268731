package network.assay.contracts.service.stats;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;
import network.assay.contracts.protocol.telemetry.score.HourScores;

/** Reads the scores that oracles publish, and accepts only those with the root on chain. */
public final class PublishedScores {
  private PublishedScores() {}

  /** Empty if no oracle serves them. The root zero stands for no scores, and names no hour. */
  public static Optional<HourScores> fetch(InputSource oracles, Bytes32 scoresRoot) {
    if (scoresRoot.isZero()) {
      return Optional.of(new HourScores(0, List.of(), List.of()));
    }
    return Optional.ofNullable(
            oracles.fetch(List.of(scoresRoot), PublishedScores::hasRoot).get(scoresRoot))
        .map(HourScores::decode);
  }

  private static boolean hasRoot(Bytes32 root, byte[] bytes) {
    try {
      return HourScores.decode(bytes).root().equals(root);
    } catch (ProtocolException _) {
      return false;
    }
  }
}
