package network.assay.oracle.report;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.consensus.ObservationList;

/**
 * Signs structs of one EIP-712 domain and identifies their signers. Caches verified signatures,
 * because certificates repeat earlier votes and key recovery is the most expensive operation here.
 */
public final class Signatures {
  /**
   * Number of cached signatures, about 2 MB. This exceeds the votes and observations of a full
   * batch in a committee of 13.
   */
  private static final int CACHED_MAX = 16_384;

  private static final int LISTS_MAX = 256;

  private record Checked(Bytes32 digest, Signature signature) {}

  private final CommitteeView view;
  private final Eip712Domain domain;
  private final Signer signer;
  private final SignatureChecker checker;
  private final Map<Checked, Integer> signerCache = BoundedMap.lru(CACHED_MAX);

  /**
   * Signers of recently checked observation lists. This node's own proposals refer to these lists
   * repeatedly.
   */
  private final IdentityHashMap<Signed<ObservationList>, OptionalInt> listSigners =
      new IdentityHashMap<>();

  public Signatures(
      CommitteeView view, Eip712Domain domain, Signer signer, SignatureChecker checker) {
    this.view = view;
    this.domain = domain;
    this.signer = signer;
    this.checker = checker;
  }

  public Bytes32 digest(TypedStruct body) {
    return body.digest(domain);
  }

  public <T extends TypedStruct> Signed<T> sign(T body) {
    Bytes32 digest = digest(body);
    Signature signature = signer.sign(digest);
    cacheSigner(new Checked(digest, signature), view.self());
    return new Signed<>(body, signature);
  }

  /** Returns the signer's index in the committee, or empty if no member made the signature. */
  public OptionalInt signer(Signed<? extends TypedStruct> signed) {
    return signer(digest(signed.body()), signed.signature());
  }

  /**
   * As {@link #signer(Signed)}, for an entry's list. The result is cached for its other entries.
   */
  public OptionalInt signer(Listed<?> entry) {
    OptionalInt known = listSigners.get(entry.list());
    if (known == null) {
      if (listSigners.size() == LISTS_MAX) {
        listSigners.clear();
      }
      known = signer(entry.list());
      listSigners.put(entry.list(), known);
    }
    return known;
  }

  /**
   * As {@link #signer(Signed)}, for a digest. Only members' signatures are cached, so non-members
   * cannot evict entries.
   */
  public OptionalInt signer(Bytes32 digest, Signature signature) {
    Checked key = new Checked(digest, signature);
    Integer known = signerCache.get(key);
    if (known != null) {
      return OptionalInt.of(known);
    }
    Optional<Address> address = checker.signer(digest, signature);
    int index = address.isPresent() ? view.committee().indexOf(address.get()) : -1;
    if (index < 0) {
      return OptionalInt.empty();
    }
    cacheSigner(key, index);
    return OptionalInt.of(index);
  }

  private void cacheSigner(Checked key, int index) {
    signerCache.put(key, index);
  }
}
