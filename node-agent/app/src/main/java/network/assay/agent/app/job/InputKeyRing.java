package network.assay.agent.app.job;

import java.security.SecureRandom;
import java.util.Map;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.container.InputKeys;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.protocol.content.InputSealing;
import org.jspecify.annotations.Nullable;

/**
 * Creates the keys for sealed inputs, and has the TEE attest them if there is one. Private keys are
 * kept only in memory, so no disk holds anything that decrypts an input. After a restart, jobs
 * whose inputs can no longer be decrypted are failed and refunded.
 */
public final class InputKeyRing implements InputKeys {
  /** A key's lifetime. A new key is published halfway, so a fetched key lasts at least an hour. */
  private static final long LIFE_S = 2 * 3_600;

  /** The number of private keys kept. At one new key an hour, they cover more than a week. */
  private static final int KEPT_MAX = 200;

  /** The key is republished at this interval, in case the coordinator lost its database. */
  private static final long REPUBLISH_NS = 300_000_000_000L;

  private final DeviceSigner signer;
  private final Tee tee;
  private final Clock clock;
  private final SecureRandom random = new SecureRandom();
  private final Map<Bytes32, Bytes32> secrets = BoundedMap.fifo(KEPT_MAX);

  private @Nullable Published current;

  private record Published(Signed<InputKey> key, Tee.Attestation evidence, long toldNs) {}

  public InputKeyRing(DeviceSigner signer, Tee tee, Clock clock) {
    this.signer = signer;
    this.tee = tee;
    this.clock = clock;
  }

  /**
   * Publishes the current key if it is new or due to be republished.
   *
   * @throws PortException if the TEE or the coordinator does not respond; the caller should retry
   */
  public void publish(Coordinator coordinator) throws PortException {
    Published known = current;
    long nowNs = clock.monotonicNs();
    if (known == null || known.key().message().validUntil() - nowS() <= LIFE_S / 2) {
      // Remember the key first, so that a failed publication is retried with the same key.
      known = made(nowNs - REPUBLISH_NS);
      current = known;
    }
    if (nowNs - known.toldNs() >= REPUBLISH_NS) {
      coordinator.publish(known.key(), known.evidence());
      current = new Published(known.key(), known.evidence(), nowNs);
    }
  }

  private long nowS() {
    return clock.wallMs() / 1_000;
  }

  private Published made(long toldNs) throws PortException {
    Bytes32 secret = ResultSealing.newSecret(random);
    Signed<InputKey> key = signer.inputKey(ResultSealing.publicKey(secret), nowS() + LIFE_S);
    Bytes32 digest = key.message().digest(signer.market());
    Tee.Attestation evidence =
        tee.attests() ? tee.attest(InputKey.reportData(digest), 0) : Tee.nothing();
    synchronized (secrets) {
      secrets.put(digest, secret);
    }
    return new Published(key, evidence, toldNs);
  }

  @Override
  public boolean holds(Bytes32 digest) {
    synchronized (secrets) {
      return secrets.containsKey(digest);
    }
  }

  @Override
  public byte[] open(Bytes32 digest, InputSealing.Purpose purpose, byte[] blob) {
    Bytes32 secret;
    synchronized (secrets) {
      secret = secrets.get(digest);
    }
    if (secret == null) {
      throw new ProtocolException(
          "UNKNOWN_INPUT_KEY", "a key that this agent made since it started", digest);
    }
    return InputSealing.open(secret, purpose, blob);
  }
}
