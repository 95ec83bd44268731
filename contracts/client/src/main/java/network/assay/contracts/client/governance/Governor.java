package network.assay.contracts.client.governance;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.GuardianAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.GovernanceCalls;
import network.assay.contracts.client.governance.Proposal.State;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;

/** Simulates a draft, and chooses the transaction with which an account proposes it. */
public final class Governor {
  /** How often the same calls can be proposed. */
  private static final int REPEATS_MAX = 1_000;

  private final RpcEndpoints rpc;
  private final Deployment at;
  private final ContractReader reader;
  private final GovernanceCalls governance;
  private final Proposals proposals;

  /**
   * How to propose a draft.
   *
   * @param schedule the transaction that proposes it
   * @param proposal reads the proposal's current state
   */
  public record Route(ContractCall schedule, long delayS, Supplier<Proposal> proposal) {}

  public Governor(RpcEndpoints rpc, Deployment at) {
    this.rpc = rpc;
    this.at = at;
    this.reader = new ContractReader(rpc);
    this.governance = new AssayContracts(rpc, at).governance();
    this.proposals = new Proposals(rpc, at);
  }

  /**
   * A rotator's rotation waits for its own delay in the access manager. Everything else passes the
   * timelock.
   *
   * @param account the proposer; empty to plan without one
   * @throws GovernanceException if the calls would fail, or the account may not propose them
   */
  public Route route(Draft draft, Optional<Address> account) {
    List<ContractCall> calls = draft.calls().stream().map(this::fromTimelock).toList();
    try {
      simulateAsTimelock(calls);
    } catch (GovernanceException refusal) {
      requireDueAfterDelay(draft, refusal);
    }
    ContractCall first = draft.calls().getFirst();
    if (account.isPresent() && calls.size() == 1) {
      long delayS = governance.access(account.get(), first).delayS();
      if (delayS > 0) {
        return byRole(account.get(), first, delayS);
      }
    }
    if (account.isPresent() && !governance.isProposer(account.get())) {
      throw new GovernanceException(
          ("%s is not a proposer. Use a proposer's key or --safe. The emergency and keeper roles"
                  + " act with --now.")
              .formatted(account.get()));
    }
    TimelockBatch batch = unexecuted(calls);
    long delayS = governance.timelockDelayS();
    return new Route(
        new ContractCall(governance.timelock(), batch.schedule(delayS)),
        delayS,
        () -> proposals.timelocked(batch));
  }

  /** A window need not be old enough to resolve until the proposal's delay has passed. */
  private void requireDueAfterDelay(Draft draft, GovernanceException refusal) {
    if (!(refusal.getCause() instanceof RpcException.ErrorAnswer revert)
        || !AssayErrors.reasons().decode(revert).name().equals("NotYetDue")) {
      throw refusal;
    }
    InferenceDrafts drafts = new InferenceDrafts(new AssayContracts(rpc, at));
    long fromS = 0;
    for (ContractCall call : draft.calls()) {
      fromS = Math.max(fromS, drafts.proposableAtS(call).orElseThrow(() -> refusal));
    }
    if (rpc.heads().poll().timestampS() < fromS) {
      throw new GovernanceException(
          "A window would be too recent to resolve when this proposal's delay ends. Propose it from %s. Nothing was sent."
              .formatted(Instant.ofEpochSecond(fromS)),
          refusal);
    }
  }

  private Route byRole(Address account, ContractCall call, long delayS) {

    return new Route(
        new ContractCall(
            governance.manager(), AccessManagerAbi.schedule(call.target(), call.bytes(), 0)),
        delayS,
        () -> proposals.scheduled(account, call, State.UNPROPOSED));
  }

  /** The salt counts earlier executions, so a repeated command finds its pending proposal. */
  private TimelockBatch unexecuted(List<ContractCall> calls) {
    for (int i = 0; i < REPEATS_MAX; i++) {
      TimelockBatch batch = TimelockBatch.of(calls, Keccak.hashUtf8("assay/proposal/" + i));
      if (proposals.timelocked(batch).state() != State.EXECUTED) {
        return batch;
      }
    }
    throw new GovernanceException("These calls were already executed " + REPEATS_MAX + " times.");
  }

  /** The transaction with which the emergency role or the keeper acts without a delay. */
  public ContractCall immediate(Draft draft, Address account) {
    ContractCall first = draft.calls().getFirst();
    ContractCall call;
    if (JobMarketAbi.PauseNewJobsCall.TYPE.matches(first.data())) {
      call = new ContractCall(at.place("Guardian"), GuardianAbi.stopAll());
      requirePausable(account, call);
    } else if (at.find("SponsorPool").equals(Optional.of(first.target()))) {
      call = first; // The pool asks the access manager itself.
      simulate(account, call);
    } else if (draft.calls().size() == 1 && governance.access(account, first).immediate()) {
      call = first.through(governance.manager());
      simulate(account, call);
    } else {
      throw new GovernanceException(
          account + " does not have the emergency role for this. Propose it without --now.");
    }
    return call;
  }

  /** The guardian skips a market that refuses, and returns how many it paused. */
  private void requirePausable(Address account, ContractCall stopAll) {
    Address keeper = reader.read(stopAll.target(), GuardianAbi.keeper());
    if (!keeper.equals(account)) {
      throw new GovernanceException(
          "%s is not the keeper, which is %s. Use its key, or propose the pause without --now."
              .formatted(account, Units.list(List.of(keeper))));
    }
    if (GuardianAbi.stopAll().decode(simulate(account, stopAll)).signum() == 0) {
      throw new GovernanceException(
          "The keeper cannot pause again until a week after the last pause has ended.");
    }
  }

  private ContractCall fromTimelock(ContractCall call) {
    Address target = call.target();
    boolean direct = target.equals(governance.manager()) || target.equals(governance.timelock());
    return direct ? call : call.through(governance.manager());
  }

  /**
   * The manager's multicall runs its calls in order, so later ones see the earlier ones' effects.
   */
  private void simulateAsTimelock(List<ContractCall> calls) {
    Address manager = governance.manager();
    List<ContractCall> managed = calls.stream().filter(c -> c.target().equals(manager)).toList();
    if (!managed.isEmpty()) {
      List<byte[]> data = managed.stream().map(ContractCall::bytes).toList();
      simulate(governance.timelock(), new ContractCall(manager, AccessManagerAbi.multicall(data)));
    }
    calls.stream()
        .filter(call -> !managed.contains(call))
        .forEach(call -> simulate(governance.timelock(), call));
  }

  /**
   * Runs a transaction on the latest block without sending it, and returns its output.
   *
   * @throws GovernanceException with the contract's reason if it reverts
   */
  public String simulate(Address from, ContractCall call) {
    CallRequest request =
        new CallRequest(from.hex(), call.target().hex(), call.data(), BigInteger.ZERO, 0);
    try {
      return rpc.read("a simulation", node -> node.call(request));
    } catch (RpcException.ErrorAnswer e) {
      if (!e.isRevert() || e.isRateLimit()) {
        throw e;
      }
      throw new GovernanceException(
          Refusals.explain(AssayErrors.reasons().decode(e)) + " Nothing was sent.", e);
    }
  }
}
