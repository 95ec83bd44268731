package network.assay.contracts.client.governance;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.bindings.abi.SponsorPoolAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.telemetry.DeviceClass;

/** Drafts proposals about the committee, the markets and the treasury. */
public final class Drafts {

  private final AssayContracts contracts;
  private final Deployment at;

  public Drafts(AssayContracts contracts) {
    this.contracts = contracts;
    this.at = contracts.deployment();
  }

  /** Replaces the whole committee. */
  public Draft rotate(List<Address> keys, List<Bytes32> pins) {
    Committee current = currentCommittee();
    if (current.keys().equals(keys) && current.pins().equals(pins)) {
      return Draft.of(List.of());
    }
    BigInteger required = contracts.oracleStake().params().bondMin();
    List<String> warnings = new ArrayList<>();
    for (Address key : keys) {
      BigInteger stake = contracts.oracleStake().bond(key).active();
      if (stake.compareTo(required) < 0) {
        warnings.add(
            "Oracle %s has staked %s of the required %s. Once it is seated, anyone may remove its key."
                .formatted(key, Units.dollars(stake), Units.dollars(required)));
      }
    }
    String data = contracts.committee().rotate("-", keys, pins).data();
    return new Draft(
        List.of(new ContractCall(at.committee(), data)),
        List.of(new Draft.Change("committee", Units.list(current.keys()), Units.list(keys))),
        warnings);
  }

  /** Invalidates an oracle key in every epoch, permanently. */
  public Draft removeKey(Address key) {
    CommitteeCalls calls = contracts.committee();
    if (calls.isRemoved(key)) {
      return Draft.of(List.of());
    }
    Committee committee = currentCommittee();
    long left =
        committee.keys().stream()
            .filter(each -> !each.equals(key) && !calls.isRemoved(each))
            .count();
    List<String> warnings = new ArrayList<>();
    if (committee.indexOf(key) < 0) {
      warnings.add(key + " is not in the current committee.");
    } else if (left < committee.quorum()) {
      warnings.add(
          "Only %d keys remain, and a quorum is %d. No job can be verified until a rotation."
              .formatted(left, committee.quorum()));
    }
    ContractCall remove = new ContractCall(at.committee(), calls.removeKey("-", key).data());
    return new Draft(List.of(remove), List.of(), warnings);
  }

  private Committee currentCommittee() {
    return contracts.committee().committee(contracts.committee().currentEpoch());
  }

  /** Pauses new jobs and sessions in every market for seven days. */
  public Draft pause() {
    return everyMarket(
        JobMarketAbi.pauseNewJobs(),
        RateMarketAbi.pauseNewJobs(),
        InferenceMarketAbi.pauseNewJobs());
  }

  public Draft resume() {
    return everyMarket(
        JobMarketAbi.resumeNewJobs(),
        RateMarketAbi.resumeNewJobs(),
        InferenceMarketAbi.resumeNewJobs());
  }

  private Draft everyMarket(Call<?> fixed, Call<?> metered, Call<?> inference) {
    return Draft.of(
        Stream.of(
                at.find("JobMarket").map(market -> new ContractCall(market, fixed)),
                at.find("RateMarket").map(market -> new ContractCall(market, metered)),
                at.find("InferenceMarket").map(market -> new ContractCall(market, inference)),
                at.find(InferenceCalls.PREVIOUS).map(market -> new ContractCall(market, inference)))
            .flatMap(Optional::stream)
            .toList());
  }

  /** Discards the pending reward root. */
  public Draft vetoRewards() {
    return Draft.of(
        List.of(new ContractCall(at.place("RewardDistributor"), RewardDistributorAbi.veto())));
  }

  /** Discards the pending root of sponsored rewards. */
  public Draft vetoSponsoredRewards() {
    requireTelemetry();
    return Draft.of(List.of(new ContractCall(at.place("SponsorPool"), SponsorPoolAbi.veto())));
  }

  /** Funds fee rewards from the governor's vault credit, which is the default treasury. */
  public Draft fundRewards(BigInteger amount) {
    ContractCall fund =
        new ContractCall(at.place("RewardDistributor"), RewardDistributorAbi.fund(amount));
    return new Draft(List.of(fund), List.of(treasuryAfter(amount)), List.of());
  }

  /** Publishes a device class, or a new version of one, from the hour after its execution. */
  public Draft publishClass(DeviceClass deviceClass) {
    ReportCalls reports = requireTelemetry();
    Optional<DeviceClass> current =
        reports.classes(Long.MAX_VALUE).stream()
            .filter(each -> each.name().equals(deviceClass.name()))
            .findFirst();
    if (current.equals(Optional.of(deviceClass))) {
      return Draft.of(List.of());
    }
    Call<?> publish = NetworkReportsAbi.publishClass(NetworkFeeds.spec(deviceClass), 0);
    String before = current.map(each -> each.fileHash().hex()).orElse("none");
    return new Draft(
        List.of(new ContractCall(reports.address(), publish)),
        List.of(
            new Draft.Change("class " + deviceClass.name(), before, deviceClass.fileHash().hex())),
        List.of());
  }

  private ReportCalls requireTelemetry() {
    return ReportCalls.of(contracts)
        .orElseThrow(() ->
            new GovernanceException(
                "This deployment has no telemetry contracts. Add them with assay deploy --upgrade."));
  }

  private Draft.Change treasuryAfter(BigInteger amount) {
    BigInteger credit = contracts.money().credit(contracts.governance().manager());
    return new Draft.Change(
        "treasury", Units.dollars(credit), Units.dollars(credit.subtract(amount)));
  }

  /** Pays from the governor's vault credit, which is the default treasury. */
  public Draft spend(Address recipient, BigInteger amount) {
    String data = contracts.money().withdraw("-", recipient, amount).data();
    return new Draft(
        List.of(new ContractCall(at.vault(), data)), List.of(treasuryAfter(amount)), List.of());
  }

  /** Any call to a contract of the address book. */
  public Draft call(String contract, String calldata) {
    Address target =
        at.find(contract)
            .orElseThrow(() ->
                Units.expected("one of " + String.join(", ", at.contracts().keySet()), contract));
    if (!isCalldata(calldata)) {
      throw Units.expected("calldata (0x, a selector and whole bytes)", calldata);
    }
    return Draft.of(List.of(new ContractCall(target, calldata.toLowerCase(Locale.ROOT))));
  }

  private static boolean isCalldata(String text) {
    return text.length() % 2 == 0
        && text.length() < ContractCall.BYTES_MAX
        && text.matches("0x[0-9a-fA-F]{8,}");
  }
}
