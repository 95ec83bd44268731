package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;

/**
 * The contracts as one provider uses them. Reads throw unchecked exceptions where the chain does
 * not answer. Writes return once their transaction is mined.
 */
interface Market {
  /**
   * What a failed audit cost.
   *
   * @param total the refund and the penalty
   */
  record Forfeit(Bytes32 request, int kind, BigInteger total) {}

  /** What became of a window. {@code paid} is what its release credited to the provider. */
  record Outcome(List<Forfeit> forfeits, Optional<BigInteger> paid) {}

  Eip712Domain domain();

  InferenceParams params();

  Address provider();

  /** The timestamp of the latest block. An idle agent estimates it between readings. */
  long timeS();

  /** Says that paid work needs the chain at its normal pace. This makes no request. */
  default void keepAwake() {}

  long epoch();

  Committee committee(long epoch);

  /** Whether this oracle's signatures no longer count. */
  boolean isRemoved(Address oracle);

  InferenceState.Account account();

  BigInteger freeStake();

  InferenceState.Session session(Bytes32 id);

  InferenceState.Window window(Bytes32 id);

  /** Later than the end of the hold while audits keep the window from being released. */
  long releasableAfter(Bytes32 window);

  List<InferenceState.Demand> demands(Bytes32 window);

  List<Bytes32> seedHashes(Bytes32 window, long committedAt);

  /** The hash of the block that holds a window's commit. */
  Bytes32 commitBlock(Bytes32 window, long committedAt);

  /** The sessions that a commit charged. It skips those that can no longer pay. */
  Set<Bytes32> chargedSessions(Bytes32 window, long committedAt);

  /** Searches the chain's logs. */
  Outcome outcome(Bytes32 window, long committedAt);

  void join() throws PortException, InterruptedException;

  void leave() throws PortException, InterruptedException;

  /** Pays from the wallet into the reserve. Never pays twice, even across a crash. */
  void fundReserveOnce(BigInteger amount) throws PortException, InterruptedException;

  void commit(
      InferenceWindow window,
      List<Charge> charges,
      SortedMap<Address, SignedMessage<WindowAck>> certificate)
      throws PortException, InterruptedException;

  /** Whether a commit of this window, also one sent before a restart, may still be mined. */
  boolean isCommitting(Bytes32 window);

  void release(Bytes32 window) throws PortException, InterruptedException;

  /** Names who gets the coordinator's fee, unless the market has that payee already. */
  void nameCoordinator(Address device, Address payee) throws PortException, InterruptedException;
}
