package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletResponse;
import java.math.BigDecimal;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.api.JobQueryService;
import network.assay.coordinator.app.api.model.JobResponse;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/**
 * {@code /jobs/ORDER}: shows an order's live status. The browser submits the signed order from this
 * page, so the page also works for an order that is still unknown.
 */
@Controller
public class OrderPage {

  private final JobQueryService jobs;

  public OrderPage(JobQueryService jobs) {
    this.jobs = jobs;
  }

  @GetMapping("/jobs/{order}")
  String page(@PathVariable("order") String order, HttpServletResponse response, Model model) {
    fill(order, response, model);
    return "job";
  }

  /** Renders the status fragment, which the page reloads when it receives an event. */
  @GetMapping("/jobs/{order}/now")
  String now(@PathVariable("order") String order, HttpServletResponse response, Model model) {
    fill(order, response, model);
    // The template then adds a second fragment, which htmx swaps in by its element id.
    model.addAttribute("beside", "true");
    return "job-now";
  }

  private void fill(String order, HttpServletResponse response, Model model) {
    response.setHeader("Cache-Control", "no-store");
    model.addAttribute("order", checked(order));
    Optional<JobResponse> job = find(order);
    JobView view =
        job.map(known -> JobView.of(ApiJson.MAPPER.valueToTree(known))).orElseGet(JobView::unknown);
    model.addAttribute("job", view);
    model.addAttribute("purchase", job.map(JobResponse::purchase).orElse(null));
    model.addAttribute("loss", view.container() ? loss(view.jobId()).orElse(null) : null);
    model.addAttribute("command", job.flatMap(known -> JobCommand.of(known.spec())).orElse(null));
    model.addAttribute("stages", view.stages());
  }

  private Optional<Plot> loss(String jobId) {
    var units =
        jobs.figures(Long.parseUnsignedLong(jobId)).stream()
            .filter(each -> each.containsKey("loss"))
            .toList();
    return units.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Plot.of(
                "loss",
                "Training loss",
                units.stream().map(each -> Math.round(each.getOrDefault("unit", 0.0))).toList(),
                units.stream()
                    .map(each -> Math.round(1_000 * each.getOrDefault("loss", 0.0)))
                    .toList(),
                1,
                unit -> "unit " + unit,
                value -> BigDecimal.valueOf(value, 3).toPlainString()));
  }

  private Optional<JobResponse> find(String order) {
    try {
      return Optional.of(jobs.full(jobs.find(order)));
    } catch (RefusedException e) {
      if (e.status() != 404) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static String checked(String order) {
    try {
      return Bytes32.fromHex(order).hex();
    } catch (ProtocolException e) {
      throw RefusedException.notFound(
          "UNKNOWN_JOB", "An order hash must be 0x and 64 hexadecimal digits.");
    }
  }
}
