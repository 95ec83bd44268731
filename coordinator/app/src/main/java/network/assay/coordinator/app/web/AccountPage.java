package network.assay.coordinator.app.web;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/** {@code /account}: a browser wallet's money. Its script uses the public API. */
@Controller
public class AccountPage {
  @GetMapping("/account")
  String page() {
    return "account";
  }
}
