package network.assay.oracle.verify.attest.dcap;

import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Collateral.Item;
import network.assay.oracle.verify.attest.Collateral.Kind;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.Chains;
import network.assay.oracle.verify.attest.x509.Crl;
import org.jspecify.annotations.Nullable;

/**
 * Selects Intel's collateral for one appraisal. If a lookup finds several items, the first that is
 * valid at the appraisal's time is used. If none is valid, the first item's problem is reported.
 */
final class DcapCollateral {
  static final Chains.Invalid NO_SIGNER =
      new Chains.Invalid(
          "TCB_SIGNER",
          "no certificate",
          "the TCB signing certificate, from Intel's response header TCB-Info-Issuer-Chain");

  private static final int CHAIN_MAX = 8;
  private static final String SIGNER_NAME = "SGX TCB Signing";

  private final DcapCache cache;
  private final Collateral collateral;
  private final List<Cert> roots;
  private final Instant at;
  private final List<SignerChain> judged = new ArrayList<>(2);

  /** Items that this appraisal has parsed, so that none is parsed twice even without a cache. */
  private final IdentityHashMap<Item, SignedJson> bodies = new IdentityHashMap<>(4);

  private final IdentityHashMap<Item, TcbInfo> infos = new IdentityHashMap<>(2);
  private final IdentityHashMap<Item, EnclaveIdentity> identities = new IdentityHashMap<>(2);
  private final IdentityHashMap<Item, Crl> lists = new IdentityHashMap<>(4);
  private @Nullable List<Cert> shared;

  /** The result of verifying a TCB signer's chain, which is done once per appraisal. */
  private record SignerChain(Cert leaf, Chains.Result result) {}

  DcapCollateral(DcapCache cache, Collateral collateral, TrustAnchors anchors, Instant at) {
    this.cache = cache;
    this.collateral = collateral;
    this.roots = anchors.of(Anchor.INTEL_SGX);
    this.at = at;
  }

  /**
   * A lookup result: a valid value, or a problem, or neither if there was no candidate.
   *
   * @param signer the TCB signer's chain, for items that it signs
   */
  record Found<T>(
      Optional<T> value, Optional<Chains.Invalid> problem, Optional<Chains.Valid> signer) {
    static <T> Found<T> of(T value) {
      return new Found<>(Optional.of(value), Optional.empty(), Optional.empty());
    }

    static <T> Found<T> bad(Chains.Invalid problem) {
      return new Found<>(Optional.empty(), Optional.of(problem), Optional.empty());
    }

    static <T> Found<T> nothing() {
      return new Found<>(Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  Instant at() {
    return at;
  }

  /** Returns the collateral's certificates that may belong to the PCK chain. */
  List<Cert> pckPool() {
    List<Cert> pool = new ArrayList<>();
    for (Item item : candidates(Kind.INTEL_PCK_CHAIN, "pck")) {
      pool.addAll(cache.certs(item.raw(), CHAIN_MAX));
      item.issuerChain().forEach(chain -> pool.addAll(cache.certs(chain, CHAIN_MAX)));
    }
    return pool;
  }

  /** Verifies a PCK certificate's chain, which must be the leaf, one CA and Intel's root. */
  Chains.Result pckChain(Cert leaf, List<Cert> pool) {
    Chains.Result result =
        Chains.verify(leaf, pool, roots, at, Chains.Rules.signer(), cache.platformLinks());
    if (!(result instanceof Chains.Valid valid)) {
      return result;
    }
    if (valid.path().size() != 3) {
      return new Chains.Invalid("PCK_CHAIN", valid.path().size() + " certificates", "3");
    }
    return leaf.commonName().contains("SGX PCK Certificate")
        ? valid
        : new Chains.Invalid("PCK_NAME", leaf.commonName(), "an SGX PCK Certificate");
  }

  /**
   * Parses the first candidate of each kind, so that malformed collateral is rejected before any
   * signature check. The fields of a signed body are read only after its signature is verified, so
   * a tampered body fails on its signature.
   *
   * @param certs the quote's certificates, leaf first; empty if it has none
   * @throws AttestException if the collateral is malformed
   */
  void readable(boolean tdx, List<Cert> certs) {
    if (!certs.isEmpty() && !certs.getFirst().isCa()) {
      Cert leaf = certs.getFirst();
      Kind kind = tdx ? Kind.INTEL_TCB_INFO_TDX : Kind.INTEL_TCB_INFO_SGX;
      first(kind, fmspc(leaf)).ifPresent(item -> read(item, "tcbInfo"));
      String ca = leaf.issuerCommonName().contains("Platform") ? "platform" : "processor";
      first(Kind.INTEL_PCK_CRL, ca).ifPresent(this::read);
    }
    first(Kind.INTEL_QE_IDENTITY, tdx ? "TD_QE" : "QE")
        .ifPresent(item -> read(item, "enclaveIdentity"));
    first(Kind.INTEL_ROOT_CRL, "root").ifPresent(this::read);
  }

  /** Returns the platform model (FMSPC), or "" if it is unreadable. A later check reports that. */
  private String fmspc(Cert leaf) {
    try {
      return Hashes.hex(cache.extension(leaf).fmspc());
    } catch (AttestException e) {
      return "";
    }
  }

  private Optional<Item> first(Kind kind, String key) {
    return collateral.find(kind, key).stream().findFirst();
  }

  private void read(Item item, String name) {
    var _ = body(item, name);
  }

  private void read(Item item) {
    var _ = list(item);
  }

  private SignedJson body(Item item, String name) {
    return bodies.computeIfAbsent(item, one -> cache.signed(one, name));
  }

  private TcbInfo info(Item item) {
    return infos.computeIfAbsent(item, one -> cache.tcbInfo(one, body(one, "tcbInfo")));
  }

  private EnclaveIdentity enclave(Item item) {
    return identities.computeIfAbsent(
        item, one -> cache.identity(one, body(one, "enclaveIdentity")));
  }

  private Crl list(Item item) {
    return lists.computeIfAbsent(item, cache::crl);
  }

  Found<Crl> crl(Kind kind, String key, Cert issuer) {
    Chains.@Nullable Invalid first = null;
    for (Item item : candidates(kind, key)) {
      Crl crl = list(item);
      Optional<Chains.Invalid> problem = crl.problem(issuer, at, cache.links());
      if (problem.isEmpty()) {
        return Found.of(crl);
      }
      first = first == null ? problem.get() : first;
    }
    return first == null ? Found.nothing() : Found.bad(first);
  }

  Found<TcbInfo> tcbInfo(boolean tdx, String fmspc, Optional<Crl> rootCrl) {
    Kind kind = tdx ? Kind.INTEL_TCB_INFO_TDX : Kind.INTEL_TCB_INFO_SGX;
    Chains.@Nullable Invalid first = null;
    for (Item item : candidates(kind, fmspc)) {
      SignedJson signed = body(item, "tcbInfo");
      Chains.Result signer = signer(item, signed, rootCrl);
      if (signer instanceof Chains.Valid valid) {
        TcbInfo info = info(item);
        Optional<Chains.Invalid> stale = stale("TCB_INFO", info.updates());
        if (stale.isEmpty()) {
          return new Found<>(Optional.of(info), Optional.empty(), Optional.of(valid));
        }
        first = first == null ? stale.get() : first;
      } else if (first == null) {
        first = (Chains.Invalid) signer;
      }
    }
    return first == null ? Found.nothing() : Found.bad(first);
  }

  Found<EnclaveIdentity> identity(boolean tdx, Optional<Crl> rootCrl) {
    Chains.@Nullable Invalid first = null;
    for (Item item : candidates(Kind.INTEL_QE_IDENTITY, tdx ? "TD_QE" : "QE")) {
      SignedJson signed = body(item, "enclaveIdentity");
      Chains.Result signer = signer(item, signed, rootCrl);
      if (signer instanceof Chains.Valid valid) {
        EnclaveIdentity identity = enclave(item);
        Optional<Chains.Invalid> stale = stale("QE_IDENTITY", identity.updates());
        if (stale.isEmpty()) {
          return new Found<>(Optional.of(identity), Optional.empty(), Optional.of(valid));
        }
        first = first == null ? stale.get() : first;
      } else if (first == null) {
        first = (Chains.Invalid) signer;
      }
    }
    return first == null ? Found.nothing() : Found.bad(first);
  }

  private Optional<Chains.Invalid> stale(String what, Updates updates) {
    if (updates.holdAt(at)) {
      return Optional.empty();
    }
    boolean early = at.isBefore(updates.issueDate());
    return Optional.of(
        new Chains.Invalid(
            what + (early ? "_NOT_YET_VALID" : "_STALE"),
            early ? "from " + updates.issueDate() : "until " + updates.nextUpdate(),
            "valid at " + at));
  }

  /** Finds a valid, unrevoked TCB signing certificate whose key signed this body. */
  private Chains.Result signer(Item item, SignedJson signed, Optional<Crl> rootCrl) {
    List<Cert> pool = signers(item);
    Chains.@Nullable Invalid first = null;
    for (Cert leaf : pool) {
      if (leaf.isCa()) {
        continue;
      }
      Chains.Result result = signerChain(leaf, pool, rootCrl);
      if (result instanceof Chains.Valid && !cache.signedBy(item, signed, leaf)) {
        result =
            new Chains.Invalid(
                "COLLATERAL_SIGNATURE", "a body that " + leaf + " did not sign", "its signature");
      }
      if (result instanceof Chains.Valid) {
        return result;
      }
      boolean better = first == null || ((Chains.Invalid) result).reason().startsWith("COLL");
      first = better ? (Chains.Invalid) result : first;
    }
    return first == null ? NO_SIGNER : first;
  }

  private Chains.Result signerChain(Cert leaf, List<Cert> pool, Optional<Crl> rootCrl) {
    for (SignerChain known : judged) {
      if (known.leaf.equals(leaf)) {
        return known.result;
      }
    }
    Chains.Result result = judge(leaf, pool, rootCrl);
    judged.add(new SignerChain(leaf, result));
    return result;
  }

  private Chains.Result judge(Cert leaf, List<Cert> pool, Optional<Crl> rootCrl) {
    Chains.Result result =
        Chains.verify(leaf, pool, roots, at, Chains.Rules.signer(), cache.links());
    if (!(result instanceof Chains.Valid valid)) {
      return result;
    }
    if (valid.path().size() != 2 || !leaf.commonName().contains(SIGNER_NAME)) {
      return new Chains.Invalid(
          "TCB_SIGNER", leaf.commonName() + " at " + valid.path().size(), SIGNER_NAME);
    }
    return rootCrl.filter(list -> list.revokes(leaf.serial())).isPresent()
        ? new Chains.Invalid("TCB_SIGNER_REVOKED", leaf.toString(), "a signer not revoked")
        : valid;
  }

  private List<Cert> signers(Item item) {
    List<Cert> pool = new ArrayList<>(4);
    for (byte[] chain : item.issuerChain()) {
      pool.addAll(cache.certs(chain, CHAIN_MAX));
    }
    pool.addAll(sharedSigners());
    return pool;
  }

  private List<Cert> sharedSigners() {
    List<Cert> known = shared;
    if (known == null) {
      known = new ArrayList<>(4);
      for (Item signing : candidates(Kind.INTEL_TCB_SIGNING_CHAIN, "tcb-signing")) {
        known.addAll(cache.certs(signing.raw(), CHAIN_MAX));
      }
      shared = known;
    }
    return known;
  }

  private List<Item> candidates(Kind kind, String key) {
    List<Item> all = collateral.find(kind, key);
    return all.size() <= Collateral.CANDIDATES_MAX
        ? all
        : all.subList(0, Collateral.CANDIDATES_MAX);
  }

  /** Returns the quote's embedded certificates, or none if it only identifies its platform. */
  List<Cert> quoteCerts(Quote quote) {
    byte[] data = quote.certificationData();
    boolean certs = quote.certificationType() == 4 || quote.certificationType() == 5;
    if (!certs || data.length == 0) {
      return List.of();
    }
    boolean encoded = data[0] == '-' || data[0] == 0x30;
    if (!encoded) {
      return List.of();
    }
    List<Cert> found = cache.platformCerts(data, CHAIN_MAX);
    if (found.isEmpty()) {
      throw new AttestException("PCK_CHAIN", "no certificate", "the PCK certificate first");
    }
    if (quote.certificationType() == 4 && found.size() != 1) {
      throw new AttestException(
          "PCK_CHAIN", found.size() + " certificates", "the leaf alone in data of type 4");
    }
    return found;
  }
}
