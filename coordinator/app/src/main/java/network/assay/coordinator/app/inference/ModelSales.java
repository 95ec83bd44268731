package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.inference.DemandStore.Totals;
import network.assay.oracle.inference.catalog.ListedModel;

/**
 * Notices when a model that was on sale no longer is. Anyone can list and offer a model, so one
 * counts as on sale only while 2f+1 oracles audit it.
 */
public final class ModelSales {
  /** After a restart, a model with paid responses in the last day is expected for this long. */
  private static final Duration EXPECTED_AFTER_RESTART = Duration.ofDays(1);

  private final DemandStore demand;
  private final ModelDirectory models;
  private final OfferBook book;
  private final LongSupplier clockMs;
  private final Map<Bytes32, SaleHistory> histories = new HashMap<>();
  private volatile Map<Bytes32, Model> latest = Map.of();

  /** A model's figures at the last refresh. */
  record Model(
      Bytes32 id, String name, long offers, long auditors, boolean missing, Totals lastDay) {}

  ModelSales(DemandStore demand, ModelDirectory models, OfferBook book, LongSupplier clockMs) {
    this.demand = demand;
    this.models = models;
    this.book = book;
    this.clockMs = clockMs;
  }

  public synchronized void refresh() {
    long nowMs = clockMs.getAsLong();
    Map<Bytes32, Totals> totals = demand.totals(nowMs / 1_000);
    Map<Bytes32, Long> offers = book.countByModel(book.nowS());
    Map<Bytes32, Model> next = new LinkedHashMap<>();
    for (ListedModel model : models.listed()) {
      Bytes32 id = model.id();
      Totals lastDay = totals.getOrDefault(id, Totals.NONE);
      if (histories.containsKey(id) || lastDay.requests() > 0 || book.limits().auditors(id) > 0) {
        next.put(id, observe(model, offers.getOrDefault(id, 0L), lastDay, nowMs));
      }
    }
    histories.keySet().retainAll(next.keySet());
    latest = next;
  }

  private Model observe(ListedModel model, long offers, Totals lastDay, long nowMs) {
    long auditors = book.limits().auditors(model.id());
    Duration expected = lastDay.requests() > 0 ? EXPECTED_AFTER_RESTART : Duration.ZERO;
    SaleHistory history =
        histories
            .getOrDefault(model.id(), SaleHistory.absent(nowMs, expected))
            .observe(offers > 0 && auditors >= book.limits().quorum(), nowMs);
    histories.put(model.id(), history);
    return new Model(
        model.id(), model.manifest().name(), offers, auditors, history.isMissing(nowMs), lastDay);
  }

  /** The listed models that an oracle has audited since the start, or that were sold recently. */
  Map<Bytes32, Model> latest() {
    return latest;
  }

  public HealthReading health() {
    List<String> missing =
        latest.values().stream()
            .filter(Model::missing)
            .map(model ->
                "%s (%d offers, %d auditing oracles)"
                    .formatted(model.name(), model.offers(), model.auditors()))
            .toList();
    return missing.isEmpty()
        ? HealthReading.up("no model has recently gone off sale")
        : HealthReading.degraded(
            "No longer on sale: %s. assay doctor --model NAME says who must act."
                .formatted(String.join(", ", missing)));
  }
}
