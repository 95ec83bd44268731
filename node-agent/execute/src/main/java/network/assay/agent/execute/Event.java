package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.TelemetryNonce;

/** An input to a job's state machine. Data from peers in an event is not yet verified. */
public sealed interface Event {

  /** The job's current state was read from the chain. */
  record ChainSeen(ChainFacts facts) implements Event {}

  record CommitteeSeen(Committee committee) implements Event {}

  /** The input is in the journal, matches its content root, and is valid for the runtime. */
  record InputVerified() implements Event {}

  record InputBad(String reason) implements Event {}

  record NonceCame(Address oracle, Signed<TelemetryNonce> nonce) implements Event {}

  /** The nonces are in the journal and will not change any more. */
  record NoncesFixed() implements Event {}

  /** The WorkCommit, the result and the bundle are in the journal. */
  record WorkCommitted(Bytes32 bundleHash) implements Event {}

  record WorkFailed(String reason) implements Event {}

  record AckCame(Address oracle, Signed<Ack> ack) implements Event {}

  /** An oracle revealed the seed of its random sample. */
  record RevealCame(Address oracle, Signed<DrawReveal> reveal) implements Event {}

  /** An oracle accepted an opening. {@code reveals} is the number of sampling seeds it covers. */
  record OpeningTaken(Address oracle, int reveals) implements Event {}

  /** An oracle listed the revealed seeds whose sampled values it has not yet received. */
  record UnopenedCame(Address oracle, List<Signed<DrawReveal>> reveals) implements Event {}

  /** An oracle accepted the values and Merkle proofs of the samples that these seeds select. */
  record SamplesOpened(Address oracle, List<Bytes32> seeds) implements Event {}

  record ContainerRemoved() implements Event {}

  /** The coordinator accepted the encrypted result. */
  record ResultTaken() implements Event {}

  /** Time passed, and nothing else happened. */
  record Tick() implements Event {}
}
