package network.assay.contracts.service.stats;

import java.util.List;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.score.HourScores;

/**
 * An hour's result.
 *
 * @param report what the oracles sign and post
 * @param scores what they publish under the report's scores root
 */
public record HourReport(NetworkReport report, HourScores scores) {
  public Bytes32 scoresRoot() {
    return report.scoresRoot();
  }

  public List<Long> feedValues() {
    return report.feedValues();
  }

  public byte[] scoresBytes() {
    return scores.encode();
  }
}
