package network.assay.agent.app;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowQueued;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobPenalised;
import network.assay.contracts.bindings.abi.RateMarketAbi.RateJobSlashed;
import network.assay.contracts.bindings.abi.RateMarketAbi.VoucherPaid;
import network.assay.contracts.bindings.abi.SettlementAbi.Claimed;
import network.assay.contracts.bindings.abi.SettlementAbi.JobSlashed;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;

/** Reads a provider's {@link PayHistory} from the chain. */
final class PayHistoryReader {
  private final RpcEndpoints rpc;
  private final Deployment at;
  private final Optional<InferenceCalls> market;
  private final Address provider;

  private record Period(LocalDate date, long firstBlock, long lastBlock) {
    Stream<ChainLog> within(List<ChainLog> logs) {
      return logs.stream()
          .filter(log -> log.blockNumber() >= firstBlock && log.blockNumber() <= lastBlock);
    }
  }

  PayHistoryReader(
      RpcEndpoints rpc, Deployment at, Optional<InferenceCalls> market, Address provider) {
    this.rpc = rpc;
    this.at = at;
    this.market = market;
    this.provider = provider;
  }

  /** The last {@code days} days, with today. Empty if the endpoints cannot search that far. */
  Optional<PayHistory> read(int days) {
    try {
      return search(periods(days));
    } catch (RpcException e) {
      // Some endpoints refuse log queries, and the provider's balances need none.
      return Optional.empty();
    }
  }

  private List<Period> periods(int days) {
    Instant now = Instant.ofEpochSecond(rpc.read("the head", RpcNode::head).timestampS());
    LocalDate tomorrow = LocalDate.ofInstant(now, ZoneOffset.UTC).plusDays(1);
    LongUnaryOperator lastUpTo = BlockSearch.lastUpTo(rpc);
    return tomorrow
        .minusDays(days)
        .datesUntil(tomorrow)
        .map(date ->
            new Period(
                date,
                lastUpTo.applyAsLong(startS(date) - 1) + 1,
                lastUpTo.applyAsLong(startS(date.plusDays(1)) - 1)))
        .toList();
  }

  private static long startS(LocalDate date) {
    return date.atStartOfDay(ZoneOffset.UTC).toEpochSecond();
  }

  private Optional<PayHistory> search(List<Period> periods) {
    long from = periods.getFirst().firstBlock();
    LogFilter credits =
        LogFilter.of(List.of(at.settlement())).events(Claimed.TYPE).naming(1, provider);
    return rpc.logs()
        .allIfAffordable(credits, from)
        .map(claimed -> {
          List<ChainLog> logs = new ArrayList<>(claimed);
          otherFilters().forEach(filter -> logs.addAll(rpc.logs().all(filter, from)));
          return sum(periods, logs);
        });
  }

  /** The events are grouped by the position of the provider among their parameters. */
  private List<LogFilter> otherFilters() {
    List<Address> contracts = new ArrayList<>(at.marketAddresses());
    contracts.add(at.settlement());
    market.ifPresent(calls -> contracts.add(calls.domain().verifyingContract()));
    LogFilter all = LogFilter.of(contracts);
    return List.of(
        all.events(
                WindowQueued.TYPE,
                WindowReleased.TYPE,
                VoucherPaid.TYPE,
                JobSlashed.TYPE,
                JobPenalised.TYPE,
                RateJobSlashed.TYPE)
            .naming(2, provider),
        all.events(ResponseFailed.TYPE).naming(3, provider));
  }

  private PayHistory sum(List<Period> periods, List<ChainLog> logs) {
    List<PayHistory.Day> days = new ArrayList<>();
    List<PayHistory.Failure> failures = new ArrayList<>();
    for (Period period : periods) {
      List<ChainLog> ofDay = period.within(logs).toList();
      days.add(
          new PayHistory.Day(
              period.date(),
              total(ofDay, WindowReleased.TYPE, WindowReleased::paid),
              jobPay(ofDay),
              lost(ofDay)));
      ofDay.stream()
          .filter(log -> log.is(ResponseFailed.TYPE))
          .forEach(log -> failures.add(failure(period.date(), log)));
    }
    return new PayHistory(held(logs), days, failures);
  }

  private static BigInteger jobPay(List<ChainLog> logs) {
    return total(logs, Claimed.TYPE, Claimed::amount)
        .add(total(logs, VoucherPaid.TYPE, voucher -> voucher.amount().subtract(voucher.fee())));
  }

  private static BigInteger lost(List<ChainLog> logs) {
    return total(logs, ResponseFailed.TYPE, ResponseFailed::forfeit)
        .add(total(logs, JobSlashed.TYPE, JobSlashed::taken))
        .add(total(logs, JobPenalised.TYPE, JobPenalised::taken))
        .add(total(logs, RateJobSlashed.TYPE, RateJobSlashed::taken));
  }

  private static PayHistory.Failure failure(LocalDate date, ChainLog log) {
    ResponseFailed event = log.decode(ResponseFailed.TYPE).orElseThrow();
    return new PayHistory.Failure(
        date, event.request(), event.forfeit(), AuditFailure.reason(event.kind()));
  }

  /** Looks beyond the period if the market holds more windows than its events show. */
  private List<PayHistory.Held> held(List<ChainLog> recent) {
    InferenceCalls calls = market.filter(each -> each.params().clears()).orElse(null);
    if (calls == null) {
      return List.of();
    }
    Set<Bytes32> ids = new LinkedHashSet<>(unreleased(recent));
    ids.addAll(calls.clearing().uncleared(provider));
    if (ids.size() < calls.account(provider).windowsHeld()) {
      ids.addAll(unreleased(allWindowEvents(calls)));
    }
    return ids.stream().flatMap(id -> held(id).stream()).toList();
  }

  private List<ChainLog> allWindowEvents(InferenceCalls calls) {
    LogFilter filter =
        LogFilter.of(List.of(calls.domain().verifyingContract()))
            .events(WindowQueued.TYPE, WindowReleased.TYPE)
            .naming(2, provider);
    try {
      return rpc.logs().allIfAffordable(filter, at.deployBlock()).orElse(List.of());
    } catch (RpcException e) {
      return List.of(); // An endpoint without old logs must not hide the recent history.
    }
  }

  private static List<Bytes32> unreleased(List<ChainLog> logs) {
    Set<Bytes32> released =
        released(logs.stream()).map(WindowReleased::id).collect(Collectors.toSet());
    return logs.stream()
        .flatMap(log -> log.decode(WindowQueued.TYPE).stream())
        .map(WindowQueued::id)
        .filter(id -> !released.contains(id))
        .toList();
  }

  /** Failures reduce a window's pay, so the amount comes from the contract and not its event. */
  private Optional<PayHistory.Held> held(Bytes32 id) {
    return market
        .map(calls -> calls.window(id))
        .filter(window -> window.phase() == InferenceState.Phase.OPEN)
        .map(window -> new PayHistory.Held(id, window.pay(), window.holdUntil()));
  }

  private static Stream<WindowReleased> released(Stream<ChainLog> logs) {
    return logs.flatMap(log -> log.decode(WindowReleased.TYPE).stream());
  }

  private static <E> BigInteger total(
      List<ChainLog> logs, EventType<E> type, Function<E, BigInteger> amount) {
    return logs.stream()
        .flatMap(log -> log.decode(type).stream())
        .map(amount)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }
}
