package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Arrays;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;

/**
 * Calls the governance contracts: OpenZeppelin's access manager, which governs every contract, and
 * the timelock, which is the manager's only administrator.
 *
 * <p>The holder of a role (rotator, emergency) calls {@link #schedule}, and {@link #execute} after
 * the role's delay. Alternatively, a proposer calls {@link #propose}, and anyone may call {@link
 * #carryOut} after the timelock's delay.
 */
public final class GovernanceCalls {

  private final ContractReader reader;
  private final Address manager;
  private final Address timelock;

  GovernanceCalls(ContractReader reader, Address manager, Address timelock) {
    this.reader = reader;
    this.manager = manager;
    this.timelock = timelock;
  }

  public Address manager() {
    return manager;
  }

  public Address timelock() {
    return timelock;
  }

  public long timelockDelayS() {
    return Bounds.narrow(63, reader.read(timelock, TimelockControllerAbi.getMinDelay()));
  }

  /**
   * An account's permission for a call. If it has none, the fields are false and 0.
   *
   * @param immediate whether the account can execute the call at once
   * @param delayS above 0 if the account must schedule the call first
   */
  public record Access(boolean immediate, long delayS) {}

  public Access access(Address account, ContractCall call) {
    String selector = Hex.encode(Arrays.copyOf(call.bytes(), 4));
    var access = reader.read(manager, AccessManagerAbi.canCall(account, call.target(), selector));
    return new Access(access.immediate(), access.delay());
  }

  public boolean isProposer(Address account) {
    return reader.read(
        timelock, TimelockControllerAbi.hasRole(GovernanceRole.PROPOSER.id(), account));
  }

  /** Returns the delay, in seconds, before this account can execute a committee rotation. */
  public long rotationDelayS(Address rotator) {
    long role = GovernanceRole.ROTATOR.number();
    return reader.read(manager, AccessManagerAbi.hasRole(role, rotator)).executionDelay();
  }

  /** Schedules a call with the access manager, for the earliest time that the role allows. */
  public TxIntent schedule(String id, TxIntent call) {
    return TxIntent.call(
        id, manager, AccessManagerAbi.schedule(target(call), data(call), 0).data());
  }

  /** Executes a call through the access manager. A role with a delay must schedule it first. */
  public TxIntent execute(String id, TxIntent call) {
    return TxIntent.call(id, manager, AccessManagerAbi.execute(target(call), data(call)).data());
  }

  /**
   * Proposes to the timelock that the access manager execute a call.
   *
   * @param salt distinguishes otherwise identical proposals
   */
  public TxIntent propose(String id, TxIntent call, Bytes32 salt, long delayS) {
    return TxIntent.call(
        id,
        timelock,
        TimelockControllerAbi.schedule(
                manager,
                BigInteger.ZERO,
                data(execute(id, call)),
                Bytes32.ZERO,
                salt,
                BigInteger.valueOf(delayS))
            .data());
  }

  /** Executes a proposal after the timelock's delay. Anyone may send it. */
  public TxIntent carryOut(String id, TxIntent call, Bytes32 salt) {
    return TxIntent.call(
        id,
        timelock,
        TimelockControllerAbi.execute(
                manager, BigInteger.ZERO, data(execute(id, call)), Bytes32.ZERO, salt)
            .data());
  }

  private static Address target(TxIntent call) {
    return call.to().orElseThrow(() -> new IllegalArgumentException("a call has a target"));
  }

  private static byte[] data(TxIntent call) {
    return Hex.decode(call.data(), ContractCall.BYTES_MAX);
  }
}
