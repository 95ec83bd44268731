package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.cli.governance.SafeFile;
import network.assay.contracts.cli.wallet.Faucet;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.governance.GovernanceHistory;
import network.assay.contracts.client.governance.Governor;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Proposals;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.support.AtomicWriter;

/**
 * The governing transactions of one command. The team's key sends them at once. With a Safe, those
 * that need its authority go into one batch.
 */
final class Governing {
  private final TeamFunds funds;
  private final Optional<SafeFile> safe;
  private final Chain chain;
  private final Governor governor;
  private final List<String> descriptions = new ArrayList<>();
  private final List<ContractCall> batch = new ArrayList<>();

  /**
   * A change that has passed its simulation.
   *
   * @param subject a later change of the same subject replaces this one
   * @param route empty if the chain has the wanted state
   */
  record Change(String subject, Optional<Governor.Route> route) {
    Optional<Proposal> pending() {
      return route.map(each -> each.proposal().get()).filter(Proposal::isPending);
    }
  }

  Governing(TeamFunds funds, Optional<SafeFile> safe) {
    this.funds = funds;
    this.safe = safe;
    this.chain = funds.chain();
    this.governor = new Governor(chain.rpc(), chain.deployment());
  }

  private Address account() {
    return safe.map(SafeFile::safe).orElse(funds.team().address());
  }

  void requireProposer() {
    if (!chain.contracts().governance().isProposer(account())) {
      throw new GovernanceException(
          account() + " is not a proposer. Use a proposer's key or --safe.");
    }
  }

  /** Sends nothing. Fails if the draft would fail, or this account may not propose it. */
  Change check(String subject, Draft draft) {
    return new Change(
        subject,
        Optional.of(draft)
            .filter(_ -> !draft.calls().isEmpty())
            .map(_ -> governor.route(draft, Optional.of(account()))));
  }

  /** Also cancels earlier proposals of the subject, which would undo this one. */
  void propose(Change change) throws IOException {
    Optional<Proposal> wanted = change.route().map(route -> route.proposal().get());
    Set<String> ids = new LinkedHashSet<>(proposedIds(change));
    Optional<String> id = wanted.map(each -> each.id().hex());
    id.ifPresent(ids::remove);
    if (!ids.isEmpty()) {
      for (Proposal each : pending()) {
        if (ids.contains(each.id().hex())) {
          govern("This replaces the pending proposal " + each.id() + ".", each.cancel());
        }
      }
    }
    // A batch may be executed at any later time, so no id is forgotten.
    id.ifPresent(ids::add);
    if (!ids.isEmpty()) {
      AtomicWriter.DURABLE.write(idsFile(change), String.join("\n", ids));
    }
    if (wanted.isPresent() && !wanted.get().isPending()) {
      govern(
          "Proposing: " + String.join(" ", wanted.get().descriptions()),
          change.route().orElseThrow().schedule());
    }
  }

  private Path idsFile(Change change) {
    return funds.folder().root().resolve(Seating.STATE).resolve(change.subject());
  }

  /** The ids of all proposals of this change's subject. */
  List<String> proposedIds(Change change) throws IOException {
    return Files.exists(idsFile(change)) ? Files.readAllLines(idsFile(change)) : List.of();
  }

  void forget(Change change) throws IOException {
    Files.deleteIfExists(idsFile(change));
  }

  /** From the whole history, because the timelock's delay may have changed since. */
  private List<Proposal> pending() {
    Path cache =
        funds.folder().root().resolve(".assay/governance/" + chain.rpc().chainId() + "-events");
    GovernanceHistory history = GovernanceHistory.readKept(chain.rpc(), chain.deployment(), cache);
    return new Proposals(chain.rpc(), chain.deployment())
        .all(history).stream().filter(Proposal::isPending).toList();
  }

  /** Anyone can execute a proposal of the timelock, so that needs no signatures of a Safe. */
  void execute(Proposal proposal) {
    String text = "Executing: " + String.join(" ", proposal.descriptions());
    ContractCall call = proposal.execute().orElseThrow();
    if (proposal.executor().isPresent()) {
      govern(text, call);
    } else {
      send(text, call);
    }
  }

  /** Cancels the pending proposals with such a transaction, except that of one change. */
  void cancel(Predicate<String> calldata, Change kept) {
    Optional<Bytes32> own = kept.route().map(route -> route.proposal().get().id());
    for (Proposal each : pending()) {
      // Another rotator's rotation expires, and this account could not cancel it.
      if (each.executor().orElse(account()).equals(account())
          && !own.equals(Optional.of(each.id()))
          && !batch.contains(each.cancel())
          && calldata.test(each.execute().map(ContractCall::data).orElse(""))) {
        govern(
            "Cancelling %s: %s".formatted(each.id(), String.join(" ", each.descriptions())),
            each.cancel());
      }
    }
  }

  /** Tops a wallet up with test dollars, through the Safe if that is the minter. */
  void mint(Address wallet, BigInteger dollars) {
    boolean isSafes =
        safe.isPresent()
            && Invitations.exist(chain.deployment())
            && new Invitations(chain).minter().equals(account());
    List<BigInteger> mints = Faucet.mints(chain, wallet, dollars);
    if (isSafes) {
      for (BigInteger mint : mints) {
        govern(
            "Minting %s for %s.".formatted(Amounts.dollars(mint), wallet),
            new ContractCall(chain.deployment().token(), TeamDollarAbi.faucet(wallet, mint)));
      }
    } else if (!mints.isEmpty()) {
      funds.topUp(List.of(wallet), dollars, BigInteger.ZERO);
    }
  }

  private void govern(String text, ContractCall call) {
    if (safe.isEmpty()) {
      send(text, call);
      return;
    }
    governor.simulate(account(), call);
    funds.progress().accept("For the Safe. " + text);
    descriptions.add(text);
    batch.add(call);
  }

  private void send(String text, ContractCall call) {
    governor.simulate(funds.team().address(), call);
    send(text, id -> TxIntent.call(id, call.target(), call.data()));
  }

  /** Sends a transaction that needs no role. */
  void send(String text, Function<String, TxIntent> intent) {
    Path state = funds.folder().root().resolve(".assay/wallet");
    Operation.run(
        chain,
        funds.team(),
        state,
        text,
        funds.progress(),
        operation -> operation.send("call", text, intent));
  }

  boolean hasBatch() {
    return !batch.isEmpty();
  }

  /** Writes the batch, if the Safe has something to do. */
  Optional<Outcome> written(String action) {
    String name = action + "-" + Keccak.hashUtf8(batch.toString()).hex().substring(0, 10);
    return safe.filter(_ -> !batch.isEmpty())
        .map(file -> Outcome.written(file.write(chain.rpc().chainId(), name, descriptions, batch)));
  }
}
