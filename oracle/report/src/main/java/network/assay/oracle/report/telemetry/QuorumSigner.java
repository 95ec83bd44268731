package network.assay.oracle.report.telemetry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.cache.LruCache;

/**
 * Signs digests that this oracle has computed itself, and collects its peers' signatures of them. A
 * peer's request never causes signing: the peer can only read a signature that already exists.
 * Thread-safe.
 */
public final class QuorumSigner {
  private static final int DIGESTS_MAX = 256;

  private final Address self;
  private final Function<Bytes32, Signature> key;
  private final Peers peers;
  private final Predicate<Address> removed;
  private final LruCache<Bytes32, Map<Address, Signature>> known = new LruCache<>(DIGESTS_MAX);

  /**
   * Creates a signer for this oracle.
   *
   * @param removed tests whether governance has removed a key; the chain rejects its signatures
   */
  public QuorumSigner(
      Address self, Function<Bytes32, Signature> key, Peers peers, Predicate<Address> removed) {
    this.self = self;
    this.key = key;
    this.peers = peers;
    this.removed = removed;
  }

  Address self() {
    return self;
  }

  Signature sign(Bytes32 digest) {
    return key.apply(digest);
  }

  /** Signs the digest and asks the peers once. Call it again until it returns a quorum. */
  public Optional<QuorumSignatures> collect(Committee committee, Bytes32 digest) {
    Map<Address, Signature> signatures =
        known.get(digest, () -> new ConcurrentHashMap<>(Map.of(self, sign(digest))));
    if (pack(committee, signatures).isEmpty()) {
      List<Address> missing =
          committee.keys().stream().filter(member -> !signatures.containsKey(member)).toList();
      peers
          .signatures(missing, digest)
          .forEach((peer, signature) -> {
            if (Secp256k1.recover(digest, signature).equals(Optional.of(peer))) {
              signatures.put(peer, signature);
            }
          });
    }
    return pack(committee, signatures);
  }

  /** This oracle's signature, if it has recently signed the digest. */
  public Optional<Signature> signatureOf(Bytes32 digest) {
    return Optional.ofNullable(known.get(digest)).map(signatures -> signatures.get(self));
  }

  private Optional<QuorumSignatures> pack(Committee committee, Map<Address, Signature> signatures) {
    Map<Integer, Signature> byIndex = new HashMap<>();
    signatures.forEach((signer, signature) -> {
      if (committee.indexOf(signer) >= 0 && !removed.test(signer)) {
        byIndex.put(committee.indexOf(signer), signature);
      }
    });
    return byIndex.size() < committee.quorum()
        ? Optional.empty()
        : Optional.of(QuorumSignatures.pack(committee, byIndex));
  }
}
