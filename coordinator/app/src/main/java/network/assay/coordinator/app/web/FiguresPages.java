package network.assay.coordinator.app.web;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.explorer.AuditLine;
import network.assay.coordinator.app.explorer.WindowLine;
import network.assay.coordinator.app.figures.DeviceHour;
import network.assay.coordinator.app.figures.DeviceTotals;
import network.assay.coordinator.app.figures.Figures;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.FiguresService.Asked;
import network.assay.coordinator.app.figures.FiguresService.Period;
import network.assay.coordinator.app.figures.JobLine;
import network.assay.coordinator.app.figures.NodeLine;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.RentalEndings;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** The statistics pages: the network, the list of nodes, and each device. */
@Controller
public class FiguresPages {
  private static final int JOBS_SHOWN = 20;
  private static final int NODES_SHOWN = 100;
  private static final int NODE_PAGES_MAX = 100;
  private static final int HOURS_SHOWN = 48;

  /** A device counts as "on offer" if it was seen at most this long before the newest block. */
  private static final long NOW_S = 60;

  /** The selectable time spans: their labels and lengths in days. */
  private static final Map<String, Long> SPANS = spans();

  private final FiguresService figuresService;
  private final Chain chain;

  public FiguresPages(FiguresService figuresService, Chain chain) {
    this.figuresService = figuresService;
    this.chain = chain;
  }

  private static Map<String, Long> spans() {
    Map<String, Long> out = new LinkedHashMap<>();
    out.put("Day", 1L);
    out.put("Week", 7L);
    out.put("30 days", 30L);
    out.put("Year", 365L);
    return out;
  }

  /** Resolves the "days" parameter to a time span. An unknown value selects the default. */
  private Asked span(Optional<String> days, Model model) {
    Period newest = figuresService.period(Asked.NEWEST);
    Optional<Long> chosen =
        SPANS.values().stream()
            .filter(each -> days.equals(Optional.of(each.toString())))
            .findFirst();
    Period out = chosen.map(each -> figuresService.period(since(newest, each))).orElse(newest);
    model.addAttribute("period", out);
    model.addAttribute("spans", SPANS);
    model.addAttribute("days", chosen.orElse(30L));
    model.addAttribute("asked", "fromS=" + out.span().fromS() + "&toS=" + out.span().toS());
    model.addAttribute("behindS", Math.max(0, chain.nowS() - out.through().atS()));
    return out.asked();
  }

  /**
   * Returns the span of the last {@code days} days. It never starts before the first device
   * appeared, because that empty period would look like a lack of sales.
   */
  private static Asked since(Period newest, long days) {
    long toS = newest.through().atS() + 1;
    return new Asked(Optional.of(Math.max(newest.beginS(), toS - days * 86_400)), Optional.of(toS));
  }

  @GetMapping("/network")
  String network(@RequestParam("days") Optional<String> days, Model model) {
    Asked span = span(days, model);
    Figures figures = figuresService.figures(span);
    model.addAttribute("f", figures);
    List<Long> times = figures.steps().stream().map(Figures.Step::fromS).toList();
    long grainS = figures.span().stepS();
    List<Long> soldS = figures.steps().stream().map(Figures.Step::soldS).toList();
    model.addAttribute(
        "sold",
        Plot.of(
            "sold",
            "Device time sold",
            times,
            soldS,
            timeUnitS(soldS),
            time -> PageFormats.at(time, grainS),
            PageFormats::time));
    model.addAttribute(
        "paid",
        Plot.of(
            "paid",
            "Paid by consumers",
            times,
            figures.steps().stream().map(step -> step.paid().longValue()).toList(),
            1,
            time -> PageFormats.at(time, grainS),
            value -> PageFormats.money(java.math.BigInteger.valueOf(value))));
    List<JobLine> jobs = figuresService.jobs(span, Optional.empty(), Optional.empty(), JOBS_SHOWN);
    model.addAttribute("jobs", jobs);
    model.addAttribute("plots", TelemetryPlots.of(figures));
    model.addAttribute("reports", figuresService.reports(span, 1));
    return "network";
  }

  /** Returns the chart's unit in seconds: an hour, minute or second, to suit the largest value. */
  private static long timeUnitS(List<Long> valuesS) {
    long longestS = valuesS.stream().max(Long::compare).orElse(0L);
    if (longestS >= 3_600) {
      return 3_600;
    }
    return longestS >= 60 ? 60 : 1;
  }

  @GetMapping("/nodes")
  String nodes(
      @RequestParam("days") Optional<String> days,
      @RequestParam("page") Optional<String> asked,
      Model model) {
    int page =
        Math.clamp(
            asked.filter(text -> text.matches("[0-9]{1,9}")).map(Integer::parseInt).orElse(1),
            1,
            NODE_PAGES_MAX);
    List<NodeLine> nodes = figuresService.nodes(span(days, model), page * NODES_SHOWN + 1);
    long throughS = figuresService.period(Asked.NEWEST).through().atS();
    model.addAttribute(
        "nodes",
        nodes.stream()
            .skip((page - 1L) * NODES_SHOWN)
            .limit(NODES_SHOWN)
            .map(node -> DeviceRow.of(node, throughS))
            .toList());
    model.addAttribute("pageNumber", page);
    model.addAttribute("pagesMax", NODE_PAGES_MAX);
    model.addAttribute("hasMore", nodes.size() > page * NODES_SHOWN);
    return "nodes";
  }

  @GetMapping("/nodes/{device}")
  String device(
      @PathVariable("device") String text,
      @RequestParam("days") Optional<String> days,
      Model model) {
    Address address = address(text);
    Asked span = span(days, model);
    FiguresService.Device device = figuresService.device(span, address);
    List<DeviceHour> hours = device.hours().stream().limit(HOURS_SHOWN).toList();
    model.addAttribute("device", device);
    model.addAttribute(
        "audited",
        figuresService.recent(
            address,
            (tx, _) ->
                new Audited(WindowLine.ofDevice(tx, address), AuditLine.ofDevice(tx, address))));
    Address provider = device.node().provider();
    model.addAttribute(
        "endings",
        figuresService.recent(new EndingsOf(provider), (tx, _) -> RentalEndings.of(tx, provider)));
    model.addAttribute("hours", hours);
    model.addAttribute("plots", hours.isEmpty() ? List.of() : TelemetryPlots.of(hours));
    model.addAttribute(
        "jobs", figuresService.jobs(span, Optional.of(address), Optional.empty(), JOBS_SHOWN));
    return "device";
  }

  private record EndingsOf(Address provider) {}

  /** A device's newest windows (batches of inference responses) and audits. */
  public record Audited(List<WindowLine> windows, List<AuditLine> audits) {}

  private static Address address(String text) {
    try {
      return Address.fromHex(text);
    } catch (ProtocolException _) {
      throw RefusedException.notFound(
          "UNKNOWN_DEVICE", "A device's address is 0x followed by 40 hexadecimal digits.");
    }
  }

  /** Returns a node's hardware name: its reported model, telemetry class or registered class. */
  public static String model(NodeLine node) {
    return node.telemetry()
        .filter(_ -> node.model().isEmpty())
        .map(DeviceTotals::className)
        .orElseGet(() -> PageFormats.device(node.deviceClass(), node.model()));
  }

  public static String checked(JobLine job) {
    return switch (job.work()) {
      case ATTESTED -> "attested";
      case RERUN -> "re-run";
      case ACCEPTED -> "accepted only";
      case UNKNOWN -> "unknown";
      case null -> "–";
    };
  }

  /** Formats a duration given in millionths of an hour as hours, rounded down to two decimals. */
  public static String hours(long micros) {
    return BigDecimal.valueOf(micros, 6).setScale(2, RoundingMode.DOWN).toPlainString();
  }

  /** Describes a node's availability, as far as this coordinator knows it. */
  public static String standing(NodeLine node, long throughS) {
    Long retiredS = node.retiredS();
    if (retiredS != null) {
      return "out of service since " + PageFormats.at(retiredS);
    }
    Long seenS = node.seenToS();
    if (seenS == null) {
      return "never on offer at this coordinator";
    }
    return throughS - seenS <= NOW_S ? "on offer" : "away since " + PageFormats.at(seenS);
  }
}
