package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.api.model.FiguresResponse;
import network.assay.coordinator.app.api.model.FiguresResponse.NodeFigures;
import network.assay.coordinator.app.api.model.FiguresResponse.SettledJob;
import network.assay.coordinator.app.figures.Figures;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.FiguresService.Asked;
import network.assay.coordinator.app.figures.JobLine;
import network.assay.coordinator.app.figures.NodeLine;
import network.assay.coordinator.app.figures.QuestionTotals;
import network.assay.coordinator.app.figures.Sums;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JobId;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * {@code /v1/network/…}: the network's sales statistics and the settled jobs behind them, as JSON
 * and CSV. The parameters {@code fromS} and {@code toS} select a period of chain time.
 */
@RestController
public class FiguresController {
  private static final int LINES_MAX = 1_000;

  private static final List<String> SUMS =
      List.of(
          "jobs",
          "accepted_jobs",
          "paid_jobs",
          "judged_jobs",
          "slashed_jobs",
          "refunded_jobs",
          "sold_s",
          "paid",
          "refunded",
          "slashed");

  private static final List<String> TIME = List.of("active_s", "busy_s", "sold_on_offer_s");

  private final FiguresService figuresService;

  public FiguresController(FiguresService figuresService) {
    this.figuresService = figuresService;
  }

  public record Period(
      @Parameter(description = "Chain time from which jobs count; by default 30 days ago")
          @Nullable String fromS,
      @Parameter(description = "Chain time up to which they count; by default now")
          @Nullable String toS) {
    Asked toAsked() {
      return new Asked(
          Optional.ofNullable(fromS).map(text -> seconds("fromS", text)),
          Optional.ofNullable(toS).map(text -> seconds("toS", text)));
    }
  }

  public record Selection(
      @Parameter(description = "Only this device's jobs") @Nullable String device,
      @Parameter(description = "`next` of the previous page") @Nullable String after) {}

  record NodeList(List<NodeFigures> nodes) {}

  record SettledJobs(
      List<SettledJob> jobs,
      @Schema(description = "Present if more follow") @Nullable String next) {}

  @Operation(summary = "What the network sold, from settled jobs")
  @GetMapping("/v1/network/figures")
  FiguresResponse figures(@ModelAttribute Period period) {
    return FiguresResponse.of(figuresService.figures(period.toAsked()));
  }

  @Operation(summary = "The same by node, highest revenue first")
  @GetMapping("/v1/network/nodes")
  NodeList nodes(@ModelAttribute Period period) {
    return new NodeList(
        figuresService.nodes(period.toAsked(), LINES_MAX).stream().map(NodeFigures::of).toList());
  }

  @Operation(summary = "The settled jobs behind the figures, newest first, at most 1,000")
  @GetMapping("/v1/network/jobs")
  SettledJobs jobs(@ModelAttribute Period period, @ModelAttribute Selection selection) {
    List<JobLine> jobs = lines(period, selection);
    return new SettledJobs(jobs.stream().map(SettledJob::of).toList(), next(jobs).orElse(null));
  }

  @Operation(summary = "The routers' questions of a period, counted by status, and their fees")
  @GetMapping("/v1/network/questions")
  QuestionTotals questions(@ModelAttribute Period period) {
    return figuresService.questions(period.toAsked());
  }

  @Operation(summary = "The steps as CSV")
  @Csv.Response
  @GetMapping("/v1/network/steps.csv")
  ResponseEntity<byte[]> stepsCsv(@ModelAttribute Period period) {
    Csv csv = new Csv(columns(List.of("from_s"), List.of()));
    for (Figures.Step step : figuresService.figures(period.toAsked()).steps()) {
      csv.add(cells(List.of(step.fromS()), step.sums(), List.of()));
    }
    return csv.answer("assay-network.csv");
  }

  @Operation(summary = "The classes as CSV")
  @Csv.Response
  @GetMapping("/v1/network/classes.csv")
  ResponseEntity<byte[]> classesCsv(@ModelAttribute Period period) {
    Csv csv = new Csv(columns(List.of("device_class", "models", "nodes"), TIME));
    for (Figures.OfClass each : figuresService.figures(period.toAsked()).classes()) {
      List<Object> first =
          List.of(each.deviceClass(), String.join(" ", each.models()), each.nodes());
      csv.add(cells(first, each.sums(), cells(each.time())));
    }
    return csv.answer("assay-classes.csv");
  }

  @Operation(summary = "The nodes as CSV")
  @Csv.Response
  @GetMapping("/v1/network/nodes.csv")
  ResponseEntity<byte[]> nodesCsv(@ModelAttribute Period period) {
    Csv csv =
        new Csv(
            columns(List.of("device", "provider", "device_class", "model", "registered_tx"), TIME));
    for (NodeLine node : figuresService.nodes(period.toAsked(), LINES_MAX)) {
      List<Object> first =
          List.of(
              node.device(),
              node.provider(),
              node.deviceClass(),
              node.model(),
              node.registeredTx());
      csv.add(cells(first, node.sums(), cells(node.time())));
    }
    return csv.answer("assay-nodes.csv");
  }

  @Operation(summary = "The jobs as CSV")
  @Csv.Response
  @GetMapping("/v1/network/jobs.csv")
  ResponseEntity<byte[]> jobsCsv(
      @ModelAttribute Period period,
      @ModelAttribute Selection selection,
      HttpServletRequest request) {
    List<JobLine> jobs = lines(period, selection);
    Csv csv =
        new Csv(
            List.of(
                "job_id",
                "device",
                "provider",
                "accepted_s",
                "accepted_tx",
                "ended_s",
                "ended_tx",
                "verdict",
                "sold_s",
                "paid",
                "refunded",
                "slashed",
                "slashed_tx",
                "work"));
    jobs.forEach(job ->
        csv.add(
            JobIds.text(job.jobId()),
            job.device(),
            job.provider(),
            job.begunS(),
            job.begunTx(),
            job.endedS(),
            job.endedTx(),
            FiguresResponse.verdictName(job.verdict()),
            job.soldS(),
            job.paid(),
            job.refunded(),
            job.slashed(),
            job.slashedTx(),
            job.work()));
    ResponseEntity.BodyBuilder response = ResponseEntity.ok();
    next(jobs).ifPresent(next -> response.header("Link", nextLink(request.getQueryString(), next)));
    return csv.answer("assay-jobs.csv", response);
  }

  /** Builds the Link header for the next page, keeping the current query's filters. */
  static String nextLink(@Nullable String query, String after) {
    UriComponentsBuilder next = UriComponentsBuilder.newInstance();
    if (query != null) {
      next.query(query);
    }
    return "<" + next.replaceQueryParam("after", after).build() + ">; rel=\"next\"";
  }

  private static List<String> columns(List<String> first, List<String> last) {
    return java.util.stream.Stream.of(first, SUMS, last)
        .flatMap(List::stream)
        .collect(Collectors.toList());
  }

  private static List<Long> cells(Figures.Time time) {
    return List.of(time.seenS(), time.busyS(), time.soldS());
  }

  private static Object[] cells(List<?> first, Sums sums, List<?> last) {
    List<Object> out = new java.util.ArrayList<>(first);
    out.addAll(
        List.of(
            sums.jobs(),
            sums.accepted(),
            sums.paidJobs(),
            sums.judged(),
            sums.slashedJobs(),
            sums.refundedJobs(),
            sums.soldS(),
            sums.paid(),
            sums.refunded(),
            sums.slashed()));
    out.addAll(last);
    return out.toArray();
  }

  private List<JobLine> lines(Period period, Selection selection) {
    return figuresService.jobs(
        period.toAsked(),
        Optional.ofNullable(selection.device()).map(Address::fromHex),
        Optional.ofNullable(selection.after()).map(FiguresController::cursor),
        LINES_MAX);
  }

  private static Optional<String> next(List<JobLine> jobs) {
    return jobs.size() < LINES_MAX
        ? Optional.empty()
        : Optional.of(jobs.getLast().endedS() + "-" + JobIds.text(jobs.getLast().jobId()));
  }

  private static JobLine.Cursor cursor(String text) {
    String[] parts = text.split("-", 3);
    if (parts.length != 2) {
      throw new ProtocolException("MALFORMED_NUMBER", "the cursor from the previous page", text);
    }
    return new JobLine.Cursor(seconds("after", parts[0]), JobId.parse(parts[1]).value());
  }

  private static long seconds(String name, String text) {
    return new Decimal(name, text).toLong(40);
  }
}
