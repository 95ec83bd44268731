package network.assay.coordinator.app.web;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/** {@code /fund}: a browser's wallet signs the transfer that {@code assay wallet fund} asks for. */
@Controller
public class FundPage {
  @GetMapping("/fund")
  String page() {
    return "fund";
  }
}
