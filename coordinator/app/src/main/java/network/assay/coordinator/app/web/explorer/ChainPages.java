package network.assay.coordinator.app.web.explorer;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.coordinator.app.api.JobQueryService;
import network.assay.coordinator.app.api.model.JobResponse.JobSummary;
import network.assay.coordinator.app.explorer.AuditLine;
import network.assay.coordinator.app.explorer.Earnings;
import network.assay.coordinator.app.explorer.JobStep;
import network.assay.coordinator.app.explorer.MarketEvent;
import network.assay.coordinator.app.explorer.ModelActivity;
import network.assay.coordinator.app.explorer.QuestionLine;
import network.assay.coordinator.app.explorer.Spending;
import network.assay.coordinator.app.explorer.WindowLine;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.JobLine;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** The explorer's start page, and its pages for audits, windows, transactions and accounts. */
@Controller
public class ChainPages {
  private static final int JOBS_SHOWN = 20;
  private final FiguresService figures;
  private final JobQueryService orders;

  /** Identifies a page's query in the cache. */
  private record Key(String page, Object subject) {}

  public record Overview(InferenceSales sales, List<AuditLine> audits, List<WindowLine> windows) {}

  public record WindowView(WindowLine line, List<TimelineStep> steps, List<AuditLine> audits) {}

  public record TransactionView(
      List<TimelineStep> steps, List<JobStep> jobs, List<QuestionView> questions) {}

  public record AccountView(
      long sinceS,
      Spending spending,
      Optional<Earnings> earnings,
      List<JobLine> jobs,
      List<QuestionView> questions) {}

  public ChainPages(FiguresService figures, JobQueryService orders) {
    this.figures = figures;
    this.orders = orders;
  }

  @GetMapping("/explorer")
  String overview(Model model) {
    model.addAttribute(
        "newest",
        figures.recent(
            new Key("overview", ""),
            (tx, span) ->
                new Overview(
                    ModelActivity.totalSales(tx, span),
                    AuditLine.newest(tx),
                    WindowLine.newest(tx))));
    return "explorer/overview";
  }

  @GetMapping("/explorer/audits")
  String audits(@RequestParam(name = "show", defaultValue = "") String show, Model model) {
    boolean onlyFailed = show.equals("failed");
    model.addAttribute("onlyFailed", onlyFailed);
    model.addAttribute(
        "audits",
        figures.recent(new Key("audits", onlyFailed), (tx, _) -> AuditLine.list(tx, onlyFailed)));
    return "explorer/audits";
  }

  @GetMapping("/explorer/windows/{id}")
  String window(@PathVariable("id") String text, Model model) {
    Bytes32 id = PathIds.hash(text, "window");
    Optional<WindowView> view =
        figures.recent(
            new Key("window", id),
            (tx, _) ->
                WindowLine.find(tx, id)
                    .map(line ->
                        new WindowView(
                            line,
                            TimelineStep.of(MarketEvent.ofWindow(tx, id)),
                            AuditLine.ofWindow(tx, id))));
    model.addAttribute(
        "view",
        view.orElseThrow(
            () -> PathIds.unknown("No window " + id + " is committed on this network.")));
    return "explorer/window";
  }

  @GetMapping("/explorer/transactions/{hash}")
  String transaction(@PathVariable("hash") String text, Model model) {
    Bytes32 hash = PathIds.hash(text, "transaction");
    TransactionView view =
        figures.recent(
            new Key("transaction", hash),
            (tx, span) ->
                new TransactionView(
                    TimelineStep.of(MarketEvent.ofTransaction(tx, hash)),
                    JobStep.ofTransaction(tx, hash),
                    QuestionView.of(QuestionLine.ofTransaction(tx, hash), span)));
    if (view.steps.isEmpty() && view.jobs.isEmpty() && view.questions.isEmpty()) {
      throw PathIds.unknown(
          "No transaction "
              + hash
              + " has changed a job, a session, a window or a question of this network.");
    }
    model.addAttribute("hash", hash);
    model.addAttribute("view", view);
    return "explorer/transaction";
  }

  @GetMapping("/explorer/accounts/{address}")
  String account(@PathVariable("address") String text, Model model) {
    Address address = PathIds.address(text);
    model.addAttribute("address", address);
    List<JobSummary> newest = orders.newest(address, JOBS_SHOWN);
    model.addAttribute("orders", newest);
    model.addAttribute("listed", newest.stream().map(JobSummary::orderHash).toList());
    model.addAttribute(
        "view",
        figures.recent(
            new Key("account", address),
            (tx, span) ->
                new AccountView(
                    span.fromS(),
                    Spending.of(tx, span, address),
                    Earnings.of(tx, span, address),
                    JobLine.ofAccount(tx, span, address, JOBS_SHOWN),
                    QuestionView.of(QuestionLine.ofAsker(tx, address), span))));
    return "explorer/account";
  }
}
