package network.assay.coordinator.client.inference;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.inference.EnclaveCheck;
import tools.jackson.databind.JsonNode;

/** Fetches the TEE evidence of offers by its hash, and keeps each offer's latest. Thread-safe. */
final class OfferEvidence {
  /** A list has at most 500 offers, each with at most 256 KiB. */
  private static final int OFFERS_MAX = 512;

  private record Fetched(Bytes32 hash, byte[] bytes) {}

  private final Market api;
  private final Map<Router.Target, Fetched> latest =
      Collections.synchronizedMap(BoundedMap.lru(OFFERS_MAX));

  OfferEvidence(Market api) {
    this.api = api;
  }

  /**
   * The offer with the evidence that its entry in a list names. It stays as it is if that cannot be
   * had, or if a coordinator of release 0.6.0 or older has sent it along.
   */
  ModelOffer addTo(ModelOffer offer, JsonNode entry) {
    return entry
        .path("evidenceHash")
        .stringValueOpt()
        .filter(_ -> offer.evidence().length == 0)
        .flatMap(hash -> find(offer.target(), Bytes32.fromHex(hash)))
        .map(fetched -> offer.withEvidence(fetched.bytes()))
        .orElse(offer);
  }

  private Optional<Fetched> find(Router.Target offer, Bytes32 hash) {
    Fetched known = latest.get(offer);
    if (known != null && known.hash().equals(hash)) {
      return Optional.of(known);
    }
    Optional<Fetched> fetched = fetch(hash);
    fetched.ifPresent(fresh -> latest.put(offer, fresh));
    // An enclave's evidence of the last hour is still valid, and another's fails its check.
    return fetched.or(() -> Optional.ofNullable(known));
  }

  /** One failure must not cost the other offers. The next list tries again. */
  private Optional<Fetched> fetch(Bytes32 hash) {
    byte[] bytes;
    try {
      bytes = api.evidence(hash);
    } catch (RequestRefused _) {
      return Optional.empty();
    }
    if (bytes.length > EnclaveCheck.EVIDENCE_BYTES_MAX
        || !Bytes32.of(Hashes.sha256(bytes)).equals(hash)) {
      throw Errors.invalidResponse("The coordinator sent other evidence than its list names.");
    }
    return Optional.of(new Fetched(hash, bytes));
  }
}
