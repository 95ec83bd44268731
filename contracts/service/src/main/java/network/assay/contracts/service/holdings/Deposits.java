package network.assay.contracts.service.holdings;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.DisputeCourtAbi.OpeningDemanded;
import network.assay.contracts.bindings.abi.DisputeCourtAbi.VerdictChallenged;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.ModelRegistryAbi.ModelRegistered;
import network.assay.contracts.bindings.abi.OracleStakeAbi.OracleRegistered;
import network.assay.contracts.bindings.abi.StakeManagerAbi.Delegated;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.DelegationCalls;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.service.holdings.Holding.Kind;
import network.assay.contracts.service.wallet.Chain;

/** An account's stakes, deposits and bonds. */
record Deposits(Chain chain, AccountHistory history, Address account) {
  /** In IDisputeCourt's DemandStatus. */
  private static final int DEMAND_OPEN = 1;

  /** In its BondOutcome. */
  private static final int CASE_PENDING = 0;

  private static final String IN_DISPUTE = "The dispute decides whether it returns.";

  List<Holding> stake() {
    MoneyCalls.Stake own = chain.money().stake(account);
    return List.of(
        Holding.of(
            Kind.STAKE,
            "",
            own.staked().subtract(own.unbonding()),
            "To unbond it: assay stake unbond all"),
        Holding.of(
                Kind.UNBONDING,
                "",
                own.unbonding(),
                "Parts that you unbonded later can take longer.")
            .releasedAt(own.availableAt(), chain.money()::withdrawUnbonded));
  }

  List<Holding> delegations() {
    return history
        .events(chain.deployment().stake(), Delegated.TYPE)
        .map(Delegated::provider)
        .distinct()
        .flatMap(this::delegation)
        .toList();
  }

  private Stream<Holding> delegation(Address provider) {
    DelegationCalls calls = chain.delegations();
    DelegationCalls.Delegation held = calls.delegation(provider, account);
    String advice = "To unbond it: assay stake undelegate " + provider + " all";
    return Stream.of(
        Holding.of(Kind.DELEGATION, provider, held.amount(), advice),
        Holding.of(Kind.UNBONDING, provider, held.unbonding(), "")
            .releasedAt(held.availableAt(), id -> calls.withdrawUndelegated(id, provider)));
  }

  List<Holding> oracleStakes() {
    return chain.deployment().find("OracleStake").stream()
        .flatMap(contract -> history.events(contract, OracleRegistered.TYPE))
        .map(OracleRegistered::key)
        .distinct()
        .flatMap(this::oracleStake)
        .toList();
  }

  private Stream<Holding> oracleStake(Address key) {
    OracleStakeCalls calls = chain.contracts().oracleStake();
    OracleStakeCalls.Bond bond = calls.bond(key);
    if (!bond.operator().equals(account)) {
      return Stream.empty();
    }
    String advice = "To unbond it: assay oracle exit, or assay stake unbond-oracle " + key;
    return Stream.of(
        Holding.of(Kind.ORACLE_STAKE, key, bond.active(), advice),
        Holding.of(Kind.UNBONDING, key, bond.unbonding(), "")
            .releasedAt(bond.availableAt(), id -> calls.withdraw(id, key)));
  }

  List<Holding> models() {
    return chain
        .deployment()
        .find("ModelRegistry")
        .map(at -> history.open(at, ModelRegistered.TYPE, entry -> model(at, entry)))
        .orElse(List.of());
  }

  private Optional<Holding> model(Address registry, ModelRegistered entry) {
    var model = reader().read(registry, ModelRegistryAbi.modelOf(account, entry.id()));
    if (!model.bonded()) {
      return Optional.empty();
    }
    String call = ModelRegistryAbi.returnBond(account, entry.id()).data();
    return Optional.of(
        Holding.of(Kind.MODEL_DEPOSIT, entry.id().hex(), entry.bond(), "The model stays listed.")
            .releasedAt(model.bondUntil() + 1, id -> TxIntent.call(id, registry, call)));
  }

  List<Holding> inCourt(Address court) {
    BigInteger seat = reader().read(court, DisputeCourtAbi.depositOf(account));
    List<Holding> all = new ArrayList<>();
    all.add(
        Holding.of(Kind.SEAT_DEPOSIT, court, seat, "Once you are off the panel: assay seat leave"));
    all.addAll(history.open(court, OpeningDemanded.TYPE, made -> demand(court, made)));
    all.addAll(history.open(court, VerdictChallenged.TYPE, made -> challenge(court, made)));
    return all;
  }

  private Optional<Holding> demand(Address court, OpeningDemanded made) {
    return Optional.of(reader().read(court, DisputeCourtAbi.demandOf(made.jobId(), made.number())))
        .filter(demand -> demand.status() == DEMAND_OPEN)
        .map(demand ->
            Holding.of(Kind.DISPUTE_BOND, JobIds.text(made.jobId()), demand.bond(), IN_DISPUTE));
  }

  private Optional<Holding> challenge(Address court, VerdictChallenged made) {
    var challenge = reader().read(court, DisputeCourtAbi.challengeOf(made.jobId(), made.number()));
    Holding bond =
        Holding.of(Kind.DISPUTE_BOND, JobIds.text(made.jobId()), challenge.bond(), IN_DISPUTE);
    var first = reader().read(court, DisputeCourtAbi.challengeOf(made.jobId(), challenge.first()));
    String call = DisputeCourtAbi.settleBond(made.jobId(), made.number()).data();
    return Optional.of(
        first.outcome() == CASE_PENDING
            ? bond
            : bond.releasedAt(chain.nowS(), id -> TxIntent.call(id, court, call)));
  }

  private ContractReader reader() {
    return new ContractReader(chain.rpc());
  }
}
