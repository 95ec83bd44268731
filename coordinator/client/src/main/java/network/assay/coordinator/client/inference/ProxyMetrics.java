package network.assay.coordinator.client.inference;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import network.assay.contracts.client.governance.Units;

/** A proxy's figures, in Prometheus's text format. Thread-safe. */
final class ProxyMetrics {
  private final InferenceClient client;
  private final Map<Integer, LongAdder> errors = new ConcurrentSkipListMap<>();
  private final LongAdder requests = new LongAdder();
  private final LongAdder open = new LongAdder();

  ProxyMetrics(InferenceClient client) {
    this.client = client;
  }

  void begin() {
    requests.increment();
    open.increment();
  }

  /** Also counts an error that ends a stream, whose HTTP status is 200. */
  void fail(int status) {
    errors.computeIfAbsent(status, _ -> new LongAdder()).increment();
  }

  void end() {
    open.decrement();
  }

  String text() {
    StringBuilder text = new StringBuilder();
    add(text, "requests_total", "counter", requests.sum());
    add(text, "open_requests", "gauge", open.sum());
    add(text, "spent_dollars_total", "counter", Units.inDollars(client.spent()).toPlainString());
    add(text, "spendable_dollars", "gauge", Units.inDollars(client.spendable()).toPlainString());
    text.append("# TYPE assay_proxy_errors_total counter\n");
    errors.forEach((status, count) ->
        text.append("assay_proxy_errors_total{status=\"" + status + "\"} " + count.sum() + "\n"));
    return text.toString();
  }

  private static void add(StringBuilder text, String name, String type, Object value) {
    String metric = "assay_proxy_" + name;
    text.append("# TYPE " + metric + " " + type + "\n" + metric + " " + value + "\n");
  }
}
