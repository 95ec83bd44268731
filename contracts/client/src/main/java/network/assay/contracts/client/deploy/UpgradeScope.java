package network.assay.contracts.client.deploy;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;

/** How much of a deployment an {@link Upgrade} creates anew. */
enum UpgradeScope {
  /**
   * For release 0.1.0: the fixed contracts, those that are immutably wired to them, and all newer
   * ones.
   */
  ALL_MARKETS(
      "JobMarket",
      "JobExits",
      "Settlement",
      "RateMarket",
      "RateExits",
      "DisputeCourt",
      "OpeningDemands",
      "PanelDraw",
      "CallbackRouter",
      "Lens",
      CatalogCalls.CONTRACT,
      InferenceCalls.CONTRACT,
      "InferenceClearing",
      "NetworkReports",
      "ReportFeed",
      "SponsorPool",
      "SponsorDistributor"),

  /** For releases 0.2.0 and 0.3.0. */
  INFERENCE_MARKET(InferenceCalls.CONTRACT, "InferenceClearing"),

  /** For release 0.4.0. A router is no module and has no role, so governance takes no part. */
  ROUTERS_ONLY;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> names;

  UpgradeScope(String... names) {
    this.names = List.of(names);
  }

  /**
   * @throws IllegalArgumentException if the deployment needs no upgrade
   */
  static UpgradeScope of(AssayContracts contracts) {
    Deployment book = contracts.deployment();
    if (book.find(InferenceCalls.CONTRACT).isEmpty()) {
      if (contracts.market().liabilityWindowS() == 0) {
        return ALL_MARKETS;
      }
    } else if (contracts.inference().clearing().bond(Address.ZERO).isEmpty()) {
      return INFERENCE_MARKET;
    } else if (book.find(AnswerCalls.SECOND_CONTRACT).isEmpty()) {
      return ROUTERS_ONLY;
    }
    throw new IllegalArgumentException(
        "The market " + book.market() + " already has the fixes. There is nothing to upgrade.");
  }

  /** Receivers cannot change their router, so a router is added but never replaced. */
  Set<String> created(Deployment old) {
    Stream<String> missingRouters =
        Stream.of(AnswerCalls.CONTRACT, AnswerCalls.SECOND_CONTRACT)
            .filter(router -> old.find(router).isEmpty());
    return Stream.concat(names.stream(), missingRouters).collect(Collectors.toUnmodifiableSet());
  }
}
