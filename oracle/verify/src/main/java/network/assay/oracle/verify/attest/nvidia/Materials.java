package network.assay.oracle.verify.attest.nvidia;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Collateral.Item;
import network.assay.oracle.verify.attest.Collateral.Kind;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.OcspResponse;

/**
 * The unverified certificates, RIMs and OCSP responses that are available to one appraisal, from
 * attachments and from collateral. Attachments are classified by their format. Unreadable ones are
 * ignored, so that a later check reports what is missing.
 *
 * @param certificates the certificates of all attached chains
 * @param rims the attached reference integrity manifests
 * @param answers the attached OCSP responses
 */
record Materials(
    List<Cert> certificates,
    List<Item> rims,
    List<Item> answers,
    Collateral collateral,
    List<Cert> deviceRoots,
    List<Cert> rimRoots) {
  /** Enough for 24 devices with chains of five certificates. */
  private static final int CERTIFICATES_MAX = 128;

  private static final int CHAIN_MAX = 32;

  /** The prefix of the lookup key for an OCSP request's nonce. The certificate's serial follows. */
  static final String NONCE_OF = "nonce/";

  static Materials of(
      List<byte[]> attachments,
      Collateral collateral,
      TrustAnchors anchors,
      LruCache<String, List<Cert>> chains) {
    List<Cert> certificates = new ArrayList<>();
    List<Item> rims = new ArrayList<>();
    List<Item> answers = new ArrayList<>();
    for (byte[] bytes : attachments) {
      if (Rim.looksLike(bytes)) {
        rims.add(Item.of(Kind.NVIDIA_RIM, Rim.BY_VERSION, bytes));
      } else if (OcspResponse.looksLike(bytes)) {
        serials(bytes).forEach(serial -> answers.add(Item.of(Kind.NVIDIA_OCSP, serial, bytes)));
      } else {
        addCertificates(bytes, certificates, chains);
      }
    }
    return new Materials(
        certificates,
        rims,
        answers,
        collateral,
        anchors.of(Anchor.NVIDIA_DEVICE),
        anchors.of(Anchor.NVIDIA_RIM));
  }

  private static void addCertificates(
      byte[] bytes, List<Cert> into, LruCache<String, List<Cert>> chains) {
    try {
      String name = Hashes.sha256Hex(bytes);
      for (Cert cert : chains.get(name, () -> List.copyOf(Cert.parseAll(bytes, CHAIN_MAX)))) {
        if (into.size() < CERTIFICATES_MAX) {
          into.add(cert);
        }
      }
    } catch (AttestException e) {
      // Ignore an attachment without certificates. A later check reports a missing chain.
    }
  }

  private static List<String> serials(byte[] response) {
    try {
      return OcspResponse.parse(response).serials().stream().distinct().toList();
    } catch (AttestException e) {
      return List.of();
    }
  }

  /** Returns a certificate's OCSP responses: first the attached ones, then the collateral's. */
  List<byte[]> answers(Cert cert) {
    List<byte[]> found = new ArrayList<>();
    String serial = serial(cert.serial());
    for (Item answer : answers) {
      if (answer.key().equals(serial)) {
        found.add(answer.raw());
      }
    }
    // Attachments do not count toward this limit, or they could crowd out a revocation.
    collateral.find(Kind.NVIDIA_OCSP, serial).stream()
        .limit(Collateral.CANDIDATES_MAX)
        .forEach(item -> found.add(item.raw()));
    return found;
  }

  /** Returns the nonce of the OCSP request for this certificate, if the collateral has it. */
  Optional<byte[]> askedWith(Cert cert) {
    return collateral.find(Kind.NVIDIA_OCSP, NONCE_OF + serial(cert.serial())).stream()
        .map(Item::raw)
        .findFirst();
  }

  /** Formats a serial number as a collateral key: lower-case hex without leading zeros. */
  static String serial(BigInteger serial) {
    return serial.toString(16);
  }

  /** Returns all attached RIMs, and the collateral's RIMs with one of these ids or this version. */
  List<Item> rims(List<String> ids, String version) {
    List<Item> found = new ArrayList<>(rims);
    for (String id : ids) {
      found.addAll(collateral.find(Kind.NVIDIA_RIM, id));
    }
    found.addAll(
        collateral.find(
            Kind.NVIDIA_RIM, Rim.BY_VERSION + version.toLowerCase(java.util.Locale.ROOT)));
    return found;
  }
}
