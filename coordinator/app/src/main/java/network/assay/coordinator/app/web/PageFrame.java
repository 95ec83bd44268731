package network.assay.coordinator.app.web;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.governance.internal.TimelockDelay;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.app.api.DescriptionController;
import network.assay.coordinator.app.monitoring.GovernanceStatus;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.pay.DepositAddresses;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Supplies the model attributes that the layout of every page in this package needs. */
@ControllerAdvice(basePackageClasses = PageFrame.class)
public class PageFrame {
  private final Deployment deployment;
  private final DescriptionController description;
  private final ObjectProvider<FaucetPage> faucet;
  private final ObjectProvider<GovernanceStatus> governance;

  public PageFrame(
      Deployment deployment,
      ObjectProvider<FaucetPage> faucet,
      DescriptionController description,
      ObjectProvider<GovernanceStatus> governance) {
    this.governance = governance;
    this.description = description;
    this.deployment = deployment;
    this.faucet = faucet;
  }

  @ModelAttribute("deployment")
  Deployment deployment() {
    return deployment;
  }

  /** Returns the calculator of deposit addresses, or null if this deployment has none. */
  @ModelAttribute("deposits")
  @Nullable DepositAddresses deposits() {
    return Deposits.of(deployment).orElse(null);
  }

  /** The notice that a market is paused, or null if none is. */
  @ModelAttribute("pauseNotice")
  @Nullable String pauseNotice() {
    return governance.stream()
        .findAny()
        .flatMap(GovernanceStatus::pauses)
        .flatMap(Pauses::notice)
        .orElse(null);
  }

  @ModelAttribute("timelockDelay")
  @Nullable TimelockDelay timelockDelay() {
    return governance.stream().findAny().flatMap(GovernanceStatus::delay).orElse(null);
  }

  @ModelAttribute("hasFaucet")
  boolean hasFaucet() {
    return faucet.getIfAvailable() != null;
  }

  @ModelAttribute("hasFreeDollar")
  boolean hasFreeDollar() {
    return deployment.hasTestToken() && !hasInvitations();
  }

  @ModelAttribute("hasInvitations")
  boolean hasInvitations() {
    return Invitations.exist(deployment);
  }

  /** Returns the shell-quoted value of {@code --network}; empty without a network description. */
  @ModelAttribute("networkAddress")
  String networkAddress() {
    return description.served().flatMap(PageFrame::address).map(ShellWords::quote).orElse("");
  }

  /** Returns the {@code --network} option for sample commands, with a leading space, or "". */
  @ModelAttribute("networkOption")
  String networkOption(@ModelAttribute(name = "networkAddress", binding = false) String address) {
    return address.isEmpty() ? "" : " --network " + address;
  }

  private static Optional<String> address(NetworkDescription network) {
    return network.coordinator().map(url -> url + "#" + network.id());
  }

  /**
   * Returns the attributes that an error page's layout needs, as Spring does not add them there.
   */
  Map<String, Object> bare() {
    return Map.of("deployment", deployment());
  }
}
