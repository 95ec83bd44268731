package network.assay.oracle.verify.attest.snp;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.x509.Cert;

/**
 * Collects candidate certificates for an SNP report from the evidence and the collateral. They are
 * untrusted until their chain is verified. Parsed certificates are cached by their hash.
 */
final class AmdCertificates {
  private static final int CERTS_MAX = 96;

  private static final int PER_ITEM_MAX = 8;
  private static final int CERT_BYTES_MIN = 256;
  private static final int BUNDLE_BYTES_MAX = 64 << 10;

  /** The largest input that is cached, to bound memory. It fits one certificate chain. */
  private static final int KEPT_BYTES_MAX = 8 << 10;

  /** AMD's intermediate certificates (ASK and ASVK), built in so that evidence may omit them. */
  private static final List<Cert> INTERMEDIATES = intermediates();

  private final LruCache<String, List<Cert>> parsed;

  AmdCertificates(int cacheMax) {

    this.parsed = new LruCache<>(cacheMax);
  }

  static List<Cert> known() {
    return INTERMEDIATES;
  }

  /**
   * Collects the certificates that may be needed to verify the report, skipping malformed ones.
   * Certificates that the collateral stores under the report's chip id come first in the list.
   */
  List<Cert> gather(
      SnpReport report, List<byte[]> delivered, List<byte[]> attachments, Collateral collateral) {
    List<Cert> found = new ArrayList<>();
    String chip = Hashes.hex(report.chipId());
    addItems(found, collateral.find(Collateral.Kind.AMD_VCEK, chip));
    addItems(
        found,
        collateral.find(
            Collateral.Kind.AMD_VCEK, chip.substring(0, 2 * SnpProduct.TURIN.chipIdBytes())));
    delivered.forEach(raw -> add(found, raw));
    for (byte[] raw : attachments) {
      if (CertTable.looksLike(raw)) {
        addTable(found, raw);
      } else {
        add(found, raw);
      }
    }
    addItems(found, collateral.find(Collateral.Kind.AMD_VCEK, "vcek"));
    addItems(found, collateral.find(Collateral.Kind.AMD_VLEK, "vlek"));
    for (SnpProduct product : SnpProduct.values()) {
      addItems(found, collateral.find(Collateral.Kind.AMD_CERT_CHAIN, product.key()));
    }
    return found;
  }

  /** Adds the certificates of a separate table file, which Linux exposes as "auxblob". */
  private void addTable(List<Cert> found, byte[] raw) {
    try {
      CertTable.contents(raw).forEach(entry -> add(found, entry));
    } catch (AttestException e) {
      // Ignore a malformed table. If a needed certificate is missing, that is reported later.
    }
  }

  private void addItems(List<Cert> found, List<Collateral.Item> items) {
    for (int i = 0; i < items.size() && i < Collateral.CANDIDATES_MAX; i++) {
      add(found, items.get(i).raw());
      items.get(i).issuerChain().forEach(raw -> add(found, raw));
    }
  }

  private void add(List<Cert> found, byte[] raw) {
    if (!looksLikeCertificate(raw)) {
      return;
    }
    for (Cert cert : parse(raw)) {
      if (found.size() < CERTS_MAX && !found.contains(cert)) {
        found.add(cert);
      }
    }
  }

  private List<Cert> parse(byte[] raw) {
    String key = Hashes.sha256Hex(raw);

    List<Cert> known = parsed.get(key);
    if (known != null) {
      return known;
    }
    List<Cert> fresh;
    try {
      fresh = Cert.parseAll(raw, PER_ITEM_MAX);
    } catch (AttestException e) {
      // Attachments need not be certificates. A missing certificate is reported later.
      return List.of();
    }
    if (raw.length <= KEPT_BYTES_MAX) {
      parsed.put(key, fresh);
    }
    return fresh;
  }

  private static boolean looksLikeCertificate(byte[] raw) {
    if (raw.length < CERT_BYTES_MIN || raw.length > BUNDLE_BYTES_MAX) {
      return false;
    }
    return (raw[0] == 0x30 && (raw[1] & 0xff) == 0x82) || startsWithPem(raw);
  }

  private static boolean startsWithPem(byte[] raw) {
    int at = 0;
    while (at < raw.length && (raw[at] == ' ' || raw[at] == '\n' || raw[at] == '\r')) {
      at++;
    }
    return at + 5 < raw.length && raw[at] == '-' && raw[at + 1] == '-' && raw[at + 4] == '-';
  }

  private static List<Cert> intermediates() {
    try (InputStream in = AmdCertificates.class.getResourceAsStream("amd-intermediates.pem")) {
      if (in == null) {
        throw new IllegalStateException("AMD's intermediate certificates are not in this build");
      }
      return List.copyOf(Cert.parseAll(in.readAllBytes(), PER_ITEM_MAX));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
