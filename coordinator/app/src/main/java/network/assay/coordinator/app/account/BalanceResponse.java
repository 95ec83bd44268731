package network.assay.coordinator.app.account;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holding;
import network.assay.coordinator.app.explorer.SessionLine;
import org.jspecify.annotations.Nullable;

/** The amounts of {@code wallet balance}. */
record BalanceResponse(
    BigInteger wallet,
    BigInteger gasWei,
    BigInteger withdrawable,
    BigInteger pending,
    BigInteger staked,
    @Schema(description = "The wallet's tokens and all holdings") BigInteger total,
    List<HoldingResponse> holdings,
    @Schema(description = "What the total may lack") List<String> notSearched,
    @Schema(description = "The sessions that have ended, and wait for their refund")
        List<String> closingSessions,
    long chainTimeS) {
  record HoldingResponse(
      String kind,
      String id,
      BigInteger amount,
      @Nullable Long returnsAtS,
      @Schema(description = "The call that releases it from returnsAtS")
          @Nullable ReleaseCall release,
      @Schema(description = "The name of a session's model") @Nullable String model) {
    boolean isSession() {
      return kind.equals(Holding.Kind.SESSION.name());
    }
  }

  record ReleaseCall(Address to, String data) {}

  /**
   * Adds the indexed sessions that the search of the chain has missed.
   *
   * @param models gives the name of a session's model
   */
  static BalanceResponse of(
      Balance balance,
      List<SessionLine> indexed,
      Function<Bytes32, Optional<String>> models,
      Predicate<Bytes32> hasEnded) {
    AccountBalance account = balance.account();
    List<HoldingResponse> holdings =
        new ArrayList<>(balance.holdings().stream().map(held -> holding(held, models)).toList());
    Set<String> found = holdings.stream().map(HoldingResponse::id).collect(Collectors.toSet());
    indexed.stream()
        .filter(session -> !found.contains(session.id().hex()))
        .map(session ->
            new HoldingResponse(
                Holding.Kind.SESSION.name(),
                session.id().hex(),
                session.escrow(),
                null,
                null,
                models.apply(session.id()).orElse(null)))
        .forEach(holdings::add);
    return new BalanceResponse(
        account.wallet(),
        account.gasWei(),
        account.withdrawable(),
        account.pending(),
        account.staked(),
        holdings.stream().map(HoldingResponse::amount).reduce(account.wallet(), BigInteger::add),
        holdings,
        balance.notSearched().stream().map(BalanceResponse::withoutCause).toList(),
        holdings.stream()
            .filter(held -> held.isSession() && hasEnded.test(Bytes32.fromHex(held.id())))
            .map(HoldingResponse::id)
            .toList(),
        balance.chainTimeS());
  }

  /** The cause can name the RPC endpoint, and its advice is for the command line. */
  private static String withoutCause(String gap) {
    return gap.replaceFirst("(?s)(: |\\. |\\.$).*", "");
  }

  private static HoldingResponse holding(Holding held, Function<Bytes32, Optional<String>> models) {
    return new HoldingResponse(
        held.kind().name(),
        held.id(),
        held.amount(),
        held.returnsAt().orElse(null),
        held.release().map(intent -> call(intent.apply("release"))).orElse(null),
        held.kind() == Holding.Kind.SESSION
            ? models.apply(Bytes32.fromHex(held.id())).orElse(null)
            : null);
  }

  private static ReleaseCall call(TxIntent intent) {
    return new ReleaseCall(intent.to().orElseThrow(), intent.data());
  }
}
