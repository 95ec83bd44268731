package network.assay.coordinator.app.web;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** {@code /faucet}: test money by a button, on development chains only. */
@Controller
public class FaucetPage {
  private final Faucet faucet;

  public FaucetPage(Faucet faucet) {
    this.faucet = faucet;
  }

  @GetMapping("/faucet")
  String page() {
    return "faucet";
  }

  @PostMapping("/faucet")
  String give(@RequestParam("address") String address, Model model) {
    model.addAttribute("address", address);
    try {
      model.addAttribute("given", faucet.give(Address.fromHex(address.strip())));
    } catch (ProtocolException e) {
      model.addAttribute("refused", "Enter an address: 0x followed by 40 hexadecimal digits.");
    } catch (RefusedException e) {
      model.addAttribute("refused", e.detail());
    }
    return "faucet";
  }
}
