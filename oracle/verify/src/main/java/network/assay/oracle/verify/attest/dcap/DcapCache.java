package network.assay.oracle.verify.attest.dcap;

import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.Crl;
import network.assay.oracle.verify.attest.x509.LinkCache;
import org.jspecify.annotations.Nullable;

/**
 * Caches parsed certificates and collateral, and the signatures that were found valid. It never
 * caches verdicts, or anything else that depends on the time. Thread-safe.
 */
public final class DcapCache {

  /** The size of each cache: enough for a few dozen platforms with about ten items each. */
  private static final int ENTRIES_MAX = 512;

  private final boolean keeps;
  private final boolean keepsPlatforms;
  private final LinkCache links;
  private final LinkCache platformLinks;
  private final LruCache<Bytes, List<Cert>> chains;
  private final LruCache<String, Crl> crls;
  private final LruCache<String, SignedJson> signed;
  private final LruCache<String, Boolean> signatures;
  private final LruCache<String, Object> bodies;
  private final LruCache<String, PckExtension> extensions;

  private DcapCache(int entriesMax, boolean keepsPlatforms) {
    this.keeps = entriesMax > 0;
    this.keepsPlatforms = keepsPlatforms;
    this.links = new LinkCache(entriesMax);
    this.platformLinks = keepsPlatforms ? links : LinkCache.none();
    this.chains = new LruCache<>(entriesMax);
    this.crls = new LruCache<>(entriesMax);
    this.signed = new LruCache<>(entriesMax);
    this.signatures = new LruCache<>(entriesMax);
    this.bodies = new LruCache<>(entriesMax);
    this.extensions = new LruCache<>(entriesMax);
  }

  public static DcapCache create() {
    return new DcapCache(ENTRIES_MAX, true);
  }

  /** Creates a cache that keeps only collateral, as if each quote came from a new machine. */
  public static DcapCache collateralOnly() {
    return new DcapCache(ENTRIES_MAX, false);
  }

  public static DcapCache none() {
    return new DcapCache(0, false);
  }

  /** Wraps a byte array so that it can be a map key. */
  private record Bytes(byte[] bytes) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bytes same && Arrays.equals(bytes, same.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  LinkCache links() {
    return links;
  }

  LinkCache platformLinks() {
    return platformLinks;
  }

  List<Cert> platformCerts(byte[] pemOrDer, int countMax) {
    return keepsPlatforms ? certs(pemOrDer, countMax) : Cert.parseAll(pemOrDer, countMax);
  }

  List<Cert> certs(byte[] pemOrDer, int countMax) {
    return keeps
        ? chains.get(new Bytes(pemOrDer), () -> List.copyOf(Cert.parseAll(pemOrDer, countMax)))
        : Cert.parseAll(pemOrDer, countMax);
  }

  Crl crl(Collateral.Item item) {
    return crls.get(item.sha256(), () -> Crl.parse(item.raw()));
  }

  SignedJson signed(Collateral.Item item, String bodyName) {
    return signed.get(item.sha256(), () -> SignedJson.parse(item.raw(), bodyName));
  }

  /** Whether the signer's key signed the body. Only valid signatures are cached. */
  boolean signedBy(Collateral.Item item, SignedJson body, Cert signer) {
    if (!keeps) {
      return body.signedBy(signer);
    }
    String link = item.sha256() + signer.sha256();
    if (signatures.get(link) != null) {
      return true;
    }
    boolean good = body.signedBy(signer);
    if (good) {
      signatures.put(link, true);
    }
    return good;
  }

  TcbInfo tcbInfo(Collateral.Item item, SignedJson body) {
    return (TcbInfo) bodies.get(item.sha256(), () -> TcbInfo.read(body));
  }

  EnclaveIdentity identity(Collateral.Item item, SignedJson body) {
    return (EnclaveIdentity) bodies.get(item.sha256(), () -> EnclaveIdentity.read(body));
  }

  PckExtension extension(Cert pck) {
    return keepsPlatforms
        ? extensions.get(pck.sha256(), () -> PckExtension.of(pck))
        : PckExtension.of(pck);
  }
}
