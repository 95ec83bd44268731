package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletResponse;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** {@code /market}: the devices on offer, with filters. It works without JavaScript. */
@Controller
public class MarketPage {
  static final int OFFERS_MAX = 10_000;
  private static final int ROWS_MAX = 200;

  private final OfferService offers;

  public MarketPage(OfferService offers) {
    this.offers = offers;
  }

  @GetMapping("/market")
  String page(@RequestParam Map<String, String> query, HttpServletResponse response, Model model) {
    MarketFilter filter = new MarketFilter(query);
    List<MarketRow> all = MarketRow.of(offers.shown(OFFERS_MAX));
    List<MarketRow> matching = List.of();
    try {
      matching = all.stream().filter(filter.predicate()).sorted(filter.order()).toList();
    } catch (RefusedException e) {
      response.setStatus(e.status());
      model.addAttribute("problem", e.detail());
    }
    response.setHeader("Cache-Control", "no-store");
    model.addAttribute("filter", filter);
    model.addAttribute("gpus", gpuModels(all));
    model.addAttribute("rentals", rentals(all));
    model.addAttribute("total", all.size());
    model.addAttribute("matching", matching.size());
    model.addAttribute("rows", matching.stream().limit(ROWS_MAX).toList());
    return "market";
  }

  /** The cheapest device of each GPU model that is for rent, and how many there are. */
  public record RentalRow(MarketRow cheapest, int devices) {}

  static List<RentalRow> rentals(List<MarketRow> rows) {
    Comparator<MarketRow> byPrice = Comparator.comparing(row -> row.perHour().orElseThrow());
    return rows.stream()
        .filter(MarketRow::rents)
        .collect(Collectors.groupingBy(row -> row.hardware().gpuModel()))
        .values()
        .stream()
        .map(devices -> new RentalRow(Collections.min(devices, byPrice), devices.size()))
        .sorted(Comparator.comparing(RentalRow::cheapest, byPrice))
        .limit(ROWS_MAX)
        .toList();
  }

  private static List<String> gpuModels(List<MarketRow> rows) {
    return rows.stream()
        .map(row -> row.hardware().gpuModel())
        .filter(name -> !name.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }
}
