package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletRequest;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.uploads.Upload;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** {@code /faucet}: test money by a button, where test dollars are free. */
@Controller
public class FaucetPage {
  private final Faucet faucet;

  public FaucetPage(Faucet faucet) {
    this.faucet = faucet;
  }

  @ModelAttribute("givesGas")
  boolean givesGas() {
    return faucet.givesGas();
  }

  @GetMapping("/faucet")
  String page() {
    return "faucet";
  }

  @PostMapping("/faucet")
  String give(@RequestParam("address") String address, Model model, HttpServletRequest request) {
    model.addAttribute("address", address);
    try {
      model.addAttribute(
          "given",
          faucet.give(
              Address.fromHex(address.strip()), faucet.givesGas(), Upload.of(request).client()));
    } catch (ProtocolException e) {
      model.addAttribute("refused", "Enter an address: 0x followed by 40 hexadecimal digits.");
    } catch (RefusedException e) {
      model.addAttribute("refused", e.detail());
    }
    return "faucet";
  }
}
