package network.assay.contracts.service.stats;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.client.reports.ReportCalls;

/** Feed values as people read them. */
public final class FeedDecimals {
  private FeedDecimals() {}

  /** Applies each feed's decimals to its integer value. */
  public static Map<String, BigDecimal> of(ReportCalls reports, Map<String, Long> values) {
    Map<String, BigDecimal> decimals = new LinkedHashMap<>();
    for (ReportCalls.Feed feed : reports.feeds()) {
      Long value = values.get(feed.name());
      if (value != null) {
        decimals.put(feed.name(), BigDecimal.valueOf(value, feed.decimals()));
      }
    }
    return decimals;
  }
}
