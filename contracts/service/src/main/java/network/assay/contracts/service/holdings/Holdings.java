package network.assay.contracts.service.holdings;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.holdings.Holding.Kind;
import network.assay.contracts.service.wallet.Chain;

/** Everything that the network's contracts hold for one account. No two holdings overlap. */
public record Holdings(Chain chain, AccountHistory history, Address account) {
  /** Reads nothing yet. Each {@link Balance#read} then searches only the new blocks. */
  public static Holdings of(Chain chain, Address account, SearchDepth depth, AccountIndex index) {
    return new Holdings(chain, new AccountHistory(chain, account, depth, index), account);
  }

  /** For a command, which asks the coordinator's index unless it must search the whole chain. */
  public static Holdings of(
      Chain chain, Address account, boolean searchAll, Consumer<String> progress) {
    AccountIndex index =
        chain
            .coordinator()
            .filter(_ -> !searchAll)
            .<AccountIndex>map(url -> new RemoteIndex(chain, url, progress))
            .orElse(AccountIndex.NONE);
    return of(chain, account, searchAll ? SearchDepth.ALL : SearchDepth.USUAL, index);
  }

  public Holdings searched() {
    history.refresh();
    return this;
  }

  /** Their current state. */
  public List<Holding> read() {
    long nowS = chain.nowS();
    Escrows escrows = new Escrows(history, account, nowS);
    Payouts payouts = new Payouts(history, account, nowS);
    Deposits deposits = new Deposits(chain, history, account);
    AssayContracts current = chain.contracts();
    List<AssayContracts> versions = versions();
    List<Holding> all = new ArrayList<>(deposits.stake());
    all.add(
        Holding.of(
            Kind.CREDIT,
            "",
            chain.money().credit(account),
            "To collect it: assay wallet withdraw"));
    all.addAll(read("jobs' pay and refunds", versions, each -> payouts.ofJobs(each.settlement())));
    all.addAll(read("jobs and rentals", versions, escrows::jobs));
    all.addAll(read("sessions", current.inferenceMarkets(), escrows::sessions));
    all.addAll(read("inference pay", current.inferenceMarkets(), payouts::ofInference));
    all.addAll(read("questions", AnswerCalls.all(current), escrows::questions));
    all.addAll(read("rewards", RewardCalls.of(current).stream().toList(), payouts::rewards));
    all.addAll(read("dispute bonds", courts(versions), deposits::inCourt));
    // The pool stays wired to the first markets.
    history.attempt("insurance", () -> all.addAll(escrows.covers(versions.getFirst())));
    history.attempt("delegations", () -> all.addAll(deposits.delegations()));
    history.attempt("oracle stake", () -> all.addAll(deposits.oracleStakes()));
    history.attempt("models' deposits", () -> all.addAll(deposits.models()));
    all.removeIf(each -> each.amount().signum() == 0);
    all.sort(Comparator.comparing(Holding::kind));
    return all;
  }

  private <T> List<Holding> read(
      String what, List<T> contracts, Function<T, List<Holding>> reader) {
    List<Holding> found = new ArrayList<>();
    contracts.forEach(each -> history.attempt(what, () -> found.addAll(reader.apply(each))));
    return found;
  }

  private static List<Address> courts(List<AssayContracts> versions) {
    return versions.stream()
        .flatMap(each -> each.deployment().find("DisputeCourt").stream())
        .distinct()
        .toList();
  }

  /** The job contracts that an upgrade replaced, if any, and then the current ones. */
  private List<AssayContracts> versions() {
    Deployment at = chain.deployment();
    if (!at.isUpgraded()) {
      return List.of(chain.contracts());
    }
    Map<String, Deployment.Contract> book = new HashMap<>(at.contracts());
    book.replaceAll((name, now) -> at.contracts().getOrDefault(Deployment.PREVIOUS + name, now));
    Deployment before =
        new Deployment(
            at.chainId(),
            at.deployBlock(),
            at.token(),
            at.tokenName(),
            at.tokenVersion(),
            at.devices(),
            at.committee(),
            at.vault(),
            at.stake(),
            at.firstMarket(),
            at.firstSettlement(),
            book);
    return List.of(new AssayContracts(chain.rpc(), before), chain.contracts());
  }
}
