package network.assay.contracts.cli.wallet;

import static network.assay.contracts.service.Amounts.dollars;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionOpened;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Escrows;
import network.assay.contracts.service.holdings.Holding;
import network.assay.contracts.service.holdings.Holding.Kind;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;

/**
 * Collects every holding that is due. Each step follows from the chain's state, and one that fails
 * does not stop the others.
 */
final class Recovery {
  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(60);
  private static final int RESPONSE_BYTES_MAX = 1 << 16;
  private static final Duration POLL = Duration.ofSeconds(2);
  private static final int POLLS_MAX = 15;

  private final Operation operation;
  private final Chain chain;
  private final EcdsaSigner signer;
  private final Holdings holdings;

  /** By the name of the holding. */
  private final Map<String, String> failures = new HashMap<>();

  private Optional<URI> coordinator;

  /**
   * The result of {@code wallet recover}.
   *
   * @param recovered what reached the wallet or the recipient
   * @param withdrawn the part that came from credit, and went to the recipient
   */
  record Outcome(
      BigInteger recovered,
      BigInteger withdrawn,
      Address to,
      BigInteger wallet,
      List<Holding> remaining,
      List<String> notSearched,
      List<String> problems) {
    String text(long nowS) {
      return "Recovered %s. Your wallet has %s.".formatted(dollars(recovered), dollars(wallet))
          + (withdrawn.signum() > 0
              ? " Withdrew %s of credit to %s.".formatted(dollars(withdrawn), to)
              : "")
          + rest(nowS);
    }

    /** What is still held, and why. */
    String rest(long nowS) {
      return Balance.details(remaining, notSearched, nowS)
          + problems.stream().map(each -> "\nNot recovered: " + each).collect(Collectors.joining());
    }

    int exitCode() {
      return problems.isEmpty() && notSearched.isEmpty() ? 0 : 1;
    }
  }

  Recovery(Operation operation, EcdsaSigner signer, boolean searchAll) {
    this.operation = operation;
    this.chain = operation.chain();
    this.signer = signer;
    this.coordinator = chain.coordinator();
    this.holdings = Holdings.of(chain, signer.address(), searchAll, operation::progress).searched();
  }

  Outcome run(Address recipient) {
    BigInteger before = chain.money().tokenBalance(signer.address());
    closeSessions();
    awaitNetwork();
    if (releaseDue()) {
      // The first expiry of a job that awaits its verdict only extends its deadline.
      var _ = releaseDue();
    }
    BigInteger credit = chain.money().credit(signer.address());
    BigInteger withdrawn = withdraw(recipient);
    if (withdrawn.signum() == 0 && !chain.money().credit(signer.address()).equals(credit)) {
      // The coordinator returned a purchase's change meanwhile.
      failures.remove("credit");
      withdrawn = withdraw(recipient);
    }
    return outcome(before, withdrawn, recipient);
  }

  private Outcome outcome(BigInteger before, BigInteger withdrawn, Address recipient) {
    List<Holding> remaining = holdings.read();
    BigInteger wallet = chain.money().tokenBalance(signer.address());
    BigInteger elsewhere = recipient.equals(signer.address()) ? BigInteger.ZERO : withdrawn;
    // A transaction also fails if a service sent it first, and then its holding is gone.
    List<String> problems =
        remaining.stream()
            .map(Holding::name)
            .distinct()
            .filter(failures::containsKey)
            .map(name -> name + ": " + failures.get(name))
            .toList();
    return new Outcome(
        wallet.subtract(before).add(elsewhere).max(withdrawn),
        withdrawn,
        recipient,
        wallet,
        remaining,
        holdings.history().gaps(),
        problems);
  }

  private void closeSessions() {
    Map<String, Holding> open =
        holdings.read().stream()
            .filter(each -> each.kind() == Kind.SESSION)
            .collect(Collectors.toMap(Holding::id, Function.identity()));
    for (InferenceCalls market : chain.contracts().inferenceMarkets()) {
      Address contract = market.domain().verifyingContract();
      for (SessionOpened session :
          holdings.history().events(contract, SessionOpened.TYPE).toList()) {
        Holding held = open.get(session.id().hex());
        if (held != null) {
          close(market, session, held);
        }
      }
    }
  }

  /** The coordinator comes first: with the device's total, it refunds without the notice period. */
  private void close(InferenceCalls market, SessionOpened session, Holding held) {
    Signature signature = signer.sign(new SessionClose(session.id()).digest(market.domain()));
    if (askToClose(session.id(), signature) && !chain.hasGas(signer.address())) {
      return;
    }
    if (Escrows.isRunning(market, session.id(), chain.nowS())) {
      send(held, "Ending ", id -> market.end(id, session.terms(), signature));
    }
  }

  private boolean askToClose(Bytes32 session, Signature signature) {
    if (coordinator.isEmpty()) {
      return false;
    }
    operation.progress("Asking the coordinator to close session " + session.hex() + ".");
    URI route = coordinator.get().resolve("/v1/inference/sessions/" + session.hex() + "/close");
    try (BoundedHttp http = new BoundedHttp(HTTP_TIMEOUT, RESPONSE_BYTES_MAX)) {
      return http.postJson(route, Json.write(Map.of("signature", signature))).isOk();
    } catch (IOException e) {
      operation.progress("The coordinator does not answer, so your wallet must pay the gas.");
      coordinator = Optional.empty();
      return false;
    }
  }

  /** A running network sends overdue refunds by itself, which a wallet without gas relies on. */
  private void awaitNetwork() {
    if (coordinator.isEmpty() || chain.hasGas(signer.address())) {
      return;
    }
    for (int i = 0;
        i < POLLS_MAX && due().stream().anyMatch(each -> each.kind().isAutomatic());
        i++) {
      if (i == 0) {
        operation.progress("Waiting for the network to send the refunds that are due.");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private List<Holding> due() {
    List<Holding> all = holdings.read();
    long nowS = chain.nowS();
    return all.stream()
        .filter(each -> each.isDueAt(nowS) && !failures.containsKey(each.name()))
        .toList();
  }

  /** Returns whether anything was due. */
  private boolean releaseDue() {
    List<Holding> due = due();
    due.forEach(each -> send(each, "Recovering ", each.release().orElseThrow()));
    return !due.isEmpty();
  }

  private void send(Holding held, String verb, Function<String, TxIntent> intent) {
    try {
      operation.send(held.name(), verb + held.name() + ".", intent);
    } catch (ConfigProblem | TxOutcome.TxFailed e) {
      failures.put(held.name(), String.valueOf(e.getMessage()));
    }
  }

  private BigInteger withdraw(Address recipient) {
    try {
      return new Vault(operation).withdrawAll(recipient, signer);
    } catch (ConfigProblem | TxOutcome.TxFailed e) {
      failures.put("credit", String.valueOf(e.getMessage()));
      return BigInteger.ZERO;
    }
  }
}
