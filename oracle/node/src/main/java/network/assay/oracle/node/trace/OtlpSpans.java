package network.assay.oracle.node.trace;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;

/**
 * Exports spans to a collector with the OpenTelemetry SDK, as OTLP over HTTP. All oracles use the
 * same trace id for a job, so a collector shows them side by side. Exporting never blocks: spans
 * that the collector does not accept in time are dropped and counted.
 */
public final class OtlpSpans implements JobSpans, AutoCloseable {
  private static final int WAITING_MAX = 8_192;
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(5);
  private static final AttributeKey<String> JOB = AttributeKey.stringKey("assay.job");
  private static final AttributeKey<String> NOTE = AttributeKey.stringKey("assay.note");

  private final Address oracle;
  private final Runnable dropped;
  private final AtomicInteger waiting = new AtomicInteger();
  private final GivenIds ids = new GivenIds();
  private final SdkTracerProvider sdk;
  private final Tracer tracer;

  /**
   * @param url the full endpoint, such as http://127.0.0.1:4318/v1/traces
   * @param dropped runs once for each span that is lost
   */
  public OtlpSpans(URI url, Address oracle, Runnable dropped) {
    this.oracle = oracle;
    this.dropped = dropped;
    SpanExporter collector =
        OtlpHttpSpanExporter.builder()
            .setEndpoint(url.toString())
            .setTimeout(EXPORT_TIMEOUT)
            .setRetryPolicy(null)
            .build();
    this.sdk =
        SdkTracerProvider.builder()
            .setResource(
                Resource.create(
                    Attributes.of(
                        AttributeKey.stringKey("service.name"),
                        "assay-oracle",
                        AttributeKey.stringKey("service.instance.id"),
                        oracle.hex())))
            .setIdGenerator(ids)
            .addSpanProcessor(
                BatchSpanProcessor.builder(new Counted(collector))
                    .setMaxQueueSize(WAITING_MAX)
                    .setScheduleDelay(PAUSE)
                    .setExporterTimeout(EXPORT_TIMEOUT)
                    .build())
            .build();
    this.tracer = sdk.get("network.assay.oracle");
  }

  /** Supplies preset ids to the SDK. This is safe because spans are built one at a time. */
  private static final class GivenIds implements IdGenerator {
    private String trace = "";
    private String span = "";

    @Override
    public String generateTraceId() {
      return trace;
    }

    @Override
    public String generateSpanId() {
      return span;
    }
  }

  /** An exporter that counts pending and dropped spans. */
  private final class Counted implements SpanExporter {
    private final SpanExporter collector;

    Counted(SpanExporter collector) {
      this.collector = collector;
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
      int count = spans.size();
      CompletableResultCode result = collector.export(spans);
      return result.whenComplete(() -> {
        waiting.addAndGet(-count);
        for (int i = 0; i < count && !result.isSuccess(); i++) {
          dropped.run();
        }
      });
    }

    @Override
    public CompletableResultCode flush() {
      return collector.flush();
    }

    @Override
    public CompletableResultCode shutdown() {
      return collector.shutdown();
    }
  }

  @Override
  public synchronized void span(long jobId, String name, long fromMs, long toMs, String note) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      dropped.run();
      return;
    }
    ids.trace = hex(Keccak.hash(Bytes.start().utf8("assay/trace/v1").u64(jobId).toArray()), 16);
    ids.span = idOf(jobId, name, fromMs);
    SpanBuilder span =
        tracer
            .spanBuilder(name)
            .setStartTimestamp(fromMs, TimeUnit.MILLISECONDS)
            .setAttribute(JOB, JobIds.text(jobId))
            .setAttribute(NOTE, note);
    if (name.equals(WHOLE)) {
      span.setNoParent();
    } else {
      span.setParent(Context.root().with(Span.wrap(whole(jobId))));
    }
    span.startSpan().end(toMs, TimeUnit.MILLISECONDS);
  }

  private SpanContext whole(long jobId) {
    return SpanContext.create(
        ids.trace, idOf(jobId, WHOLE, 0), TraceFlags.getSampled(), TraceState.getDefault());
  }

  /**
   * Derives a span id. The root span's id omits the start time, because child spans need that id
   * before the root span is recorded.
   */
  private String idOf(long jobId, String name, long fromMs) {
    long from = name.equals(WHOLE) ? 0 : fromMs;
    return hex(Keccak.hash(Bytes.start().raw(oracle).u64(jobId).u64(from).utf8(name).toArray()), 8);
  }

  private static String hex(Bytes32 value, int bytes) {
    return value.hex().substring(2, 2 + 2 * bytes);
  }

  /** Flushes the pending spans, with a timeout in case the collector is unreachable. */
  @Override
  public void close() {
    var _ = sdk.shutdown().join(EXPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
