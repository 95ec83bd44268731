package network.assay.contracts.service.holdings;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.InsurancePoolAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.Address;

/** The events with which an account puts money into a contract, by where they name the account. */
public enum OpeningEvents {
  FIRST("models' deposits"),
  SECOND("sessions, questions, insurance, delegations and bonds"),
  THIRD("jobs and rentals");

  private static final List<String> CONTRACTS =
      List.of(
          "JobMarket",
          "RateMarket",
          "DisputeCourt",
          "ModelRegistry",
          "OracleStake",
          InferenceCalls.CONTRACT,
          InsuranceCalls.CONTRACT,
          AnswerCalls.CONTRACT,
          AnswerCalls.SECOND_CONTRACT);

  final String what;

  OpeningEvents(String what) {
    this.what = what;
  }

  /** The contracts that emit them, also those that an upgrade replaced. */
  public static Set<Address> contracts(Deployment at) {
    Stream<Address> named =
        CONTRACTS.stream()
            .flatMap(name -> Stream.of(name, Deployment.PREVIOUS + name))
            .flatMap(name -> at.find(name).stream());
    return Stream.concat(named, Stream.of(at.market(), at.stake())).collect(Collectors.toSet());
  }

  /** The account whose money this log moves; empty for any other event. */
  public static Optional<Address> accountOf(ChainLog log) {
    return Stream.of(values())
        .filter(each -> log.is(each.types()))
        .findAny()
        .map(each -> log.topics().get(each.position()))
        .map(word -> Address.fromHex("0x" + word.substring(word.length() - 2 * Address.SIZE)));
  }

  /** A closing names the account where its opening does, so the same search finds it. */
  LogFilter filter(Deployment at, Address account) {
    Stream<EventType<?>> closings =
        this == SECOND ? Stream.of(InferenceMarketAbi.SessionClosed.TYPE) : Stream.empty();
    return LogFilter.of(contracts(at))
        .events(Stream.concat(Stream.of(types()), closings).toArray(EventType<?>[]::new))
        .naming(position(), account);
  }

  private int position() {
    return switch (this) {
      case FIRST -> 1;
      case SECOND -> 2;
      case THIRD -> 3;
    };
  }

  private EventType<?>[] types() {
    return switch (this) {
      case FIRST -> new EventType<?>[] {ModelRegistryAbi.ModelRegistered.TYPE};
      case SECOND ->
          new EventType<?>[] {
            InferenceMarketAbi.SessionOpened.TYPE,
            InferenceMarketAbi.WindowQueued.TYPE,
            AnswerRouterAbi.Asked.TYPE,
            InsurancePoolAbi.CoverBought.TYPE,
            StakeManagerAbi.Delegated.TYPE,
            OracleStakeAbi.OracleRegistered.TYPE,
            DisputeCourtAbi.VerdictChallenged.TYPE,
            DisputeCourtAbi.OpeningDemanded.TYPE
          };
      case THIRD ->
          new EventType<?>[] {
            JobMarketAbi.JobFunded.TYPE,
            JobMarketAbi.JobOpened.TYPE,
            RateMarketAbi.RateJobOpened.TYPE
          };
    };
  }
}
