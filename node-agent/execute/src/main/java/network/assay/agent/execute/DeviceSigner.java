package network.assay.agent.execute;

import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.AgentHello;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TelemetryBatch;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.payment.Sessions;

/**
 * Holds the device key and signs with it. A message that may be signed only once per job is
 * recorded durably first, so after a restart the agent signs the same message or none.
 */
public final class DeviceSigner {
  private final Secp256k1.PrivateKey key;
  private final Markets markets;
  private final SignOnce memory;

  public DeviceSigner(Secp256k1.PrivateKey key, Eip712Domain market, SignOnce memory) {
    this(key, Markets.onlyFixed(market), memory);
  }

  public DeviceSigner(Secp256k1.PrivateKey key, Markets markets, SignOnce memory) {
    this.key = key;
    this.markets = markets;
    this.memory = memory;
  }

  public Address device() {
    return key.address();
  }

  /** Returns the fixed-price market's EIP-712 domain, in which most device messages are signed. */
  public Eip712Domain market() {
    return markets.fixed();
  }

  public Markets markets() {
    return markets;
  }

  public Signed<Accept> accept(Accept message) {
    return once("Accept/" + JobIds.text(message.jobId()), message, markets.ofJob(message.jobId()));
  }

  public Signed<WorkCommit> workCommit(WorkCommit message) {
    return once("WorkCommit/" + JobIds.text(message.jobId()), message);
  }

  public Signed<Fail> fail(Fail message) {
    return once("Fail/" + JobIds.text(message.jobId()), message);
  }

  public Signed<TelemetryBatch> telemetry(TelemetryBatch message) {
    return once("TelemetryBatch/" + JobIds.text(message.jobId()) + "/" + message.seq(), message);
  }

  /** Signs an opening. A job may have several, because each oracle's seed extends the sample. */
  public Signed<Opening> opening(Opening message) {
    return sign(message);
  }

  /** Signs a rental's SSH host key, so that the consumer can authenticate the machine. */
  public Signature hostKey(Bytes32 orderHash, String hostKey) {
    return key.sign(RentalTerms.hostKeyDigest(orderHash, hostKey));
  }

  public Signed<Offer> offer(Offer message) {
    return sign(message, markets.ofUnit(message.unit()));
  }

  public Signed<Offer> sessionOffer(Offer message) {
    return sign(message, Sessions.domain(markets));
  }

  public Signed<AgentHello> hello(long timestampMs, Bytes32 nonce) {
    return sign(new AgentHello(device(), timestampMs, nonce));
  }

  /**
   * Signs the commitment to a GPU challenge's answer. This skips the durable record that prevents
   * double signing, because a second commitment would only invalidate the answer.
   */
  public Signed<ChallengeCommit> challenge(ChallengeCommit message) {
    return sign(message);
  }

  public Signed<InputKey> inputKey(Bytes32 key, long validUntilS) {
    return sign(new InputKey(device(), key, validUntilS));
  }

  private <T extends TypedStruct> Signed<T> once(String slot, T message) {
    return once(slot, message, market());
  }

  private <T extends TypedStruct> Signed<T> once(String slot, T message, Eip712Domain domain) {
    memory.reserve(slot, message.digest(domain));
    return sign(message, domain);
  }

  private <T extends TypedStruct> Signed<T> sign(T message) {
    return sign(message, market());
  }

  private <T extends TypedStruct> Signed<T> sign(T message, Eip712Domain domain) {
    return new Signed<>(message, message.sign(domain, key));
  }
}
