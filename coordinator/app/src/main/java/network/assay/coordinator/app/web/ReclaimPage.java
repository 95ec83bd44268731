package network.assay.coordinator.app.web;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/** {@code /reclaim}: recovers a deposit that no order used, with only a wallet and the chain. */
@Controller
public class ReclaimPage {
  @GetMapping("/reclaim")
  String page() {
    return "reclaim";
  }
}
