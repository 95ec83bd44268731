package network.assay.coordinator.app.web.explorer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.coordinator.app.explorer.MarketEvent;
import network.assay.coordinator.app.explorer.ResponseTrail;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.MarketEventKind;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.RatioReading;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** A response's way from request to payment. */
@Controller
public class ReceiptPage {
  private final FiguresService figures;
  private final Optional<InferenceModule> inference;

  private record Trail(Bytes32 request) {}

  private record Failures(Bytes32 request) {}

  public ReceiptPage(FiguresService figures, Optional<InferenceModule> inference) {
    this.figures = figures;
    this.inference = inference;
  }

  @GetMapping("/explorer/receipts/{id}")
  String receipt(@PathVariable("id") String text, Model model) {
    Bytes32 id = PathIds.hash(text, "receipt");
    model.addAttribute("id", id);
    Optional<InferenceReceipt> receipt = inference.flatMap(module -> module.receipts().find(id));
    Optional<ResponseTrail> trail =
        receipt.flatMap(_ -> figures.recent(new Trail(id), (tx, _) -> ResponseTrail.of(tx, id)));
    if (trail.isEmpty()) {
      model.addAttribute("steps", TimelineStep.of(failures(id)));
    } else {
      model.addAttribute("r", receipt.orElseThrow());
      model.addAttribute("window", trail.get().window());
      model.addAttribute("tokens", TokenBill.of(receipt.get()));
      model.addAttribute("votes", Vote.of(receipt.get()));
      Optional<RatioReading> ratio =
          RatioReading.of(
              receipt.get(),
              ListedModels.of(inference)
                  .find(receipt.get().session().model())
                  .map(ListedModel::manifest));
      List<TimelineStep> steps = steps(receipt.get(), trail.get());
      boolean lessPrecise = ratio.filter(RatioReading::isLessPrecise).isPresent();
      model.addAttribute("ratio", ratio.map(RatioReading::describe).orElse(null));
      model.addAttribute(
          "steps", lessPrecise ? steps.stream().map(TimelineStep::asLessPrecise).toList() : steps);
    }
    return "explorer/receipt";
  }

  /** A response of another coordinator is known only if it failed. */
  private List<MarketEvent> failures(Bytes32 id) {
    List<MarketEvent> events =
        figures.recent(new Failures(id), (tx, _) -> MarketEvent.ofRequest(tx, id));
    if (events.isEmpty()) {
      throw PathIds.unknown(
          "This coordinator holds no receipt "
              + id
              + ", and the chain has no failure of it. If you have the receipt's file, check it on the Verify page.");
    }
    return events;
  }

  /**
   * The steps without a transaction are placed by the protocol's order, because their clocks are
   * not the chain's.
   */
  private static List<TimelineStep> steps(InferenceReceipt receipt, ResponseTrail trail) {
    List<MarketEvent> events = trail.events();
    int opened = count(events, Set.of(MarketEventKind.SESSION_OPENED, MarketEventKind.SPARE_ADDED));
    int committed = Math.max(opened, count(events, Set.of(MarketEventKind.WINDOW_COMMITTED)));
    List<TimelineStep> steps = new ArrayList<>(TimelineStep.of(events));
    String audit =
        receipt.request().message().sealed()
            ? "The request was sealed. This page does not check the TEE's evidence. "
                + TeeSummary.TRUST
            : audit(receipt.audit().state());
    steps.add(committed, TimelineStep.offChain(trail.auditedS(), audit, "this coordinator"));
    steps.addAll(opened, exchange(receipt));
    return steps;
  }

  /** How many events lie up to and including the last one of these kinds. */
  private static int count(List<MarketEvent> events, Set<MarketEventKind> kinds) {
    return IntStream.range(0, events.size())
            .filter(i -> kinds.contains(events.get(i).kind()))
            .max()
            .orElse(-1)
        + 1;
  }

  private static List<TimelineStep> exchange(InferenceReceipt receipt) {
    InferenceRequest request = receipt.request().message();
    String asked =
        "The consumer signed a request for at most %s%s."
            .formatted(
                Units.dollars(request.amountMax()),
                request.auditRequested() ? ", with an audit" : "");
    String answered =
        "The device signed its response and the price of %s."
            .formatted(Units.dollars(receipt.cost()));
    return List.of(
        TimelineStep.offChain(request.issuedAt(), asked, "the receipt"),
        TimelineStep.offChain(null, answered, "the receipt"));
  }

  private static String audit(InferenceReceipt.AuditState state) {
    return switch (state) {
      case PENDING ->
          "The audit is not decided yet. Oracles draw their sample after the device commits its window.";
      case NOT_SAMPLED -> "No oracle drew this response, so it was not re-run.";
      case PASSED -> "Oracles re-ran the response, and it passed.";
      case FAILED -> "The response failed its audit.";
      case INCONCLUSIVE -> "The response was drawn, but its audit ended without a result.";
      case UNCLAIMED -> "The device did not claim this response in time, so it was free.";
    };
  }
}
