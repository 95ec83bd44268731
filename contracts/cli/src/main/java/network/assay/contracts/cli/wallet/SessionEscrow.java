package network.assay.contracts.cli.wallet;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionOpened;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.wallet.Chain;

/** What the inference market holds in a consumer's open sessions. */
record SessionEscrow(BigInteger amount, List<Session> sessions) {
  /** How long an ended session is looked for. A coordinator closes one within minutes. */
  private static final Duration OVERDUE_MAX = Duration.ofDays(1);

  /**
   * An open session.
   *
   * @param balance the budget that no committed window has charged yet
   * @param refundableAfter the chain time after which anyone can return the balance to the wallet
   */
  record Session(Bytes32 id, BigInteger balance, long refundableAfter) {}

  /** Empty if the endpoints cannot search enough blocks for the consumer's sessions. */
  static Optional<SessionEscrow> read(Chain chain, Address consumer) {
    if (chain.deployment().find(InferenceCalls.CONTRACT).isEmpty()) {
      return Optional.of(of(List.of()));
    }
    try {
      return search(chain, consumer);
    } catch (RpcException e) {
      // Some endpoints refuse log queries, and the other balances need none.
      return Optional.empty();
    }
  }

  private static Optional<SessionEscrow> search(Chain chain, Address consumer) {
    InferenceCalls market = chain.contracts().inference();
    InferenceParams params = market.params();
    long sinceS = chain.nowS() - params.sessionMaxS() - params.noticeS() - OVERDUE_MAX.toSeconds();
    LogFilter opened =
        LogFilter.of(List.of(market.domain().verifyingContract()))
            .events(SessionOpened.TYPE)
            .naming(2, consumer);
    long firstBlock = BlockSearch.lastUpTo(chain.rpc(), sinceS) + 1;
    return chain
        .rpc()
        .logs()
        .allIfAffordable(opened, firstBlock)
        .map(logs -> of(stillOpen(logs, market, params)));
  }

  private static List<Session> stillOpen(
      List<ChainLog> logs, InferenceCalls market, InferenceParams params) {
    List<Session> open = new ArrayList<>();
    for (ChainLog log : logs) {
      Bytes32 id = log.decode(SessionOpened.TYPE).orElseThrow().id();
      InferenceState.Session state = market.session(id);
      if (state.balance().signum() > 0) {
        open.add(new Session(id, state.balance(), state.endsAt() + params.noticeS()));
      }
    }
    return open;
  }

  private static SessionEscrow of(List<Session> sessions) {
    BigInteger amount =
        sessions.stream().map(Session::balance).reduce(BigInteger.ZERO, BigInteger::add);
    return new SessionEscrow(amount, sessions);
  }

  String text() {
    if (sessions.isEmpty()) {
      return dollars(amount) + " in inference sessions";
    }
    long lastS = sessions.stream().mapToLong(Session::refundableAfter).max().orElseThrow();
    return "%s in %d inference session%s; what is not spent returns when you stop the proxy, or after %s"
        .formatted(
            dollars(amount),
            sessions.size(),
            sessions.size() == 1 ? "" : "s",
            Instant.ofEpochSecond(lastS));
  }
}
