package network.assay.agent.app;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowQueued;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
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

/** Reads a provider's {@link InferencePay} from the chain. */
final class InferencePayReader {
  private final RpcEndpoints rpc;
  private final InferenceCalls market;
  private final Address provider;

  private record Period(LocalDate date, long firstBlock, long lastBlock) {
    Stream<ChainLog> within(List<ChainLog> logs) {
      return logs.stream()
          .filter(log -> log.blockNumber() >= firstBlock && log.blockNumber() <= lastBlock);
    }
  }

  InferencePayReader(RpcEndpoints rpc, InferenceCalls market, Address provider) {
    this.rpc = rpc;
    this.market = market;
    this.provider = provider;
  }

  /** The last {@code days} days, with today. Empty if the endpoints cannot search that far. */
  Optional<InferencePay> read(int days) {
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

  private Optional<InferencePay> search(List<Period> periods) {
    long from = periods.getFirst().firstBlock();
    LogFilter all = LogFilter.of(List.of(market.domain().verifyingContract()));
    LogFilter ofWindows = all.events(WindowQueued.TYPE, WindowReleased.TYPE).naming(2, provider);
    LogFilter ofFailures = all.events(ResponseFailed.TYPE).naming(3, provider);
    return rpc.logs()
        .allIfAffordable(ofWindows, from)
        .map(windows -> sum(periods, windows, rpc.logs().all(ofFailures, from)));
  }

  private InferencePay sum(List<Period> periods, List<ChainLog> windows, List<ChainLog> failed) {
    List<InferencePay.Day> days = new ArrayList<>();
    List<InferencePay.Failure> failures = new ArrayList<>();
    for (Period period : periods) {
      List<InferencePay.Failure> ofDay =
          period.within(failed).map(log -> failure(period.date(), log)).toList();
      BigInteger paid = total(released(period.within(windows)).map(WindowReleased::paid));
      days.add(
          new InferencePay.Day(
              period.date(), paid, total(ofDay.stream().map(InferencePay.Failure::lost))));
      failures.addAll(ofDay);
    }
    return new InferencePay(held(windows), days, failures);
  }

  private static InferencePay.Failure failure(LocalDate date, ChainLog log) {
    ResponseFailed event = log.decode(ResponseFailed.TYPE).orElseThrow();
    return new InferencePay.Failure(
        date, event.request(), event.forfeit(), InferencePay.reason(event.kind()));
  }

  /**
   * Failures reduce a window's pay, so the amount comes from the contract and not from its event.
   */
  private List<InferencePay.Held> held(List<ChainLog> windows) {
    Set<Bytes32> released =
        released(windows.stream()).map(WindowReleased::id).collect(Collectors.toSet());
    return windows.stream()
        .flatMap(log -> log.decode(WindowQueued.TYPE).stream())
        .map(WindowQueued::id)
        .filter(id -> !released.contains(id))
        .flatMap(id -> held(id).stream())
        .toList();
  }

  private Optional<InferencePay.Held> held(Bytes32 id) {
    return Optional.of(market.window(id))
        .filter(window -> window.phase() == InferenceState.Phase.OPEN)
        .map(window -> new InferencePay.Held(id, window.pay(), window.holdUntil()));
  }

  private static Stream<WindowReleased> released(Stream<ChainLog> logs) {
    return logs.flatMap(log -> log.decode(WindowReleased.TYPE).stream());
  }

  private static BigInteger total(Stream<BigInteger> amounts) {
    return amounts.reduce(BigInteger.ZERO, BigInteger::add);
  }
}
