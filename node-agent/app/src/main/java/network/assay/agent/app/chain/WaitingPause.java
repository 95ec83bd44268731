package network.assay.agent.app.chain;

import java.util.stream.LongStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.Deployment;

/** How rarely a finished job may be read, given the time to answer a demand or to appeal. */
final class WaitingPause {
  private static final long PAUSE_S = 60;

  /** The pause may use up a tenth of a window. */
  private static final long WINDOW_MIN_S = 10 * PAUSE_S;

  private WaitingPause() {}

  /** In seconds; 0 if a window is too short for a pause. */
  static long of(AssayContracts contracts) {
    Deployment at = contracts.deployment();
    LongStream.Builder windowsS = LongStream.builder();
    windowsS.accept(contracts.market().params().challengeWindowS());
    if (at.find("RateMarket").isPresent()) {
      windowsS.accept(Long.parseLong(at.argument("RateMarket", "closeWindowS")));
    }
    if (at.find("DisputeCourt").isPresent()) {
      CourtParams court = contracts.panel().params();
      windowsS.accept(Math.min(court.answerWindowS(), court.voteWindowS()));
    }
    return windowsS.build().allMatch(windowS -> windowS >= WINDOW_MIN_S) ? PAUSE_S : 0;
  }
}
