package network.assay.oracle.verify.attest.x509;

import network.assay.contracts.protocol.cache.LruCache;

/**
 * A thread-safe cache of successful signature checks. An entry, or link, records that a certificate
 * or CRL was signed by a certain issuer's key. Failed checks are not cached. Callers must still
 * check validity periods, key usage and revocation.
 */
public final class LinkCache {
  private final int linksMax;
  private final LruCache<Link, Boolean> links;

  private record Link(String signed, String signer) {}

  /**
   * Creates an LRU cache.
   *
   * @param linksMax the maximum number of entries; 0 disables caching
   */
  public LinkCache(int linksMax) {
    this.linksMax = linksMax;
    this.links = new LruCache<>(linksMax);
  }

  public static LinkCache none() {
    return new LinkCache(0);
  }

  public boolean signed(Cert cert, Cert signer) {
    if (linksMax == 0) {
      return cert.signedBy(signer.key());
    }
    Link link = new Link(cert.sha256(), signer.sha256());
    return known(link) || remember(link, cert.signedBy(signer.key()));
  }

  public boolean signed(Crl crl, Cert signer) {
    if (linksMax == 0) {
      return crl.signedBy(signer.key());
    }
    Link link = new Link(crl.sha256(), signer.sha256());
    return known(link) || remember(link, crl.signedBy(signer.key()));
  }

  private boolean known(Link link) {
    return links.get(link) != null;
  }

  private boolean remember(Link link, boolean good) {
    if (good) {
      links.put(link, true);
    }
    return good;
  }
}
