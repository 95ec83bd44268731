package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletResponse;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.coordinator.app.api.DescriptionController;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** {@code /verify}: checks a receipt in the browser, without uploading it. */
@Controller
public class VerifyPage {
  private final DescriptionController description;

  public VerifyPage(DescriptionController description) {
    this.description = description;
  }

  /**
   * Renders the page.
   *
   * @param rpc the user's own RPC endpoint, which the page may call besides the network's
   */
  @GetMapping("/verify")
  String page(
      @RequestParam(name = "rpc", required = false) Optional<String> rpc,
      HttpServletResponse response,
      Model model) {
    Optional<String> origin = rpc.filter(text -> !text.isBlank()).flatMap(VerifyPage::origin);
    List<String> endpoints = networksEndpoints();
    String allowed =
        Stream.concat(origin.stream(), endpoints.stream().flatMap(url -> origin(url).stream()))
            .distinct()
            .collect(Collectors.joining(" "));
    if (!allowed.isEmpty()) {
      response.setHeader("Content-Security-Policy", SecurityHeaders.policyWith(allowed));
    }
    model.addAttribute("endpoints", String.join(" ", endpoints));
    model.addAttribute("rpc", origin.isPresent() ? rpc.orElseThrow() : "");
    model.addAttribute(
        "badRpc", rpc.filter(text -> !text.isBlank()).isPresent() && origin.isEmpty());
    return "verify";
  }

  /**
   * Returns the RPC endpoints of the public network description. The coordinator's own RPC URLs are
   * not used, because they may contain a secret.
   */
  private List<String> networksEndpoints() {
    return description.served().stream()
        .flatMap(network -> network.rpc().stream())
        .map(URI::toString)
        .filter(url -> origin(url).isPresent())
        .toList();
  }

  /** Returns the origin of an HTTP or HTTPS URL, or empty for any other text. */
  private static Optional<String> origin(String text) {
    try {
      URI uri = URI.create(text.strip());
      boolean web = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
      if (!web
          || uri.getHost() == null
          || !uri.getHost().matches("[A-Za-z0-9.-]+|\\[[0-9a-f:]+]")) {
        return Optional.empty();
      }
      String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
      return Optional.of(uri.getScheme() + "://" + uri.getHost() + port);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
