package network.assay.oracle.verify.attest.x509;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import org.jspecify.annotations.Nullable;

/**
 * A parsed X.509 v3 certificate (RFC 5280). Parsing implies no trust; see {@link Chains} for path
 * validation. Instances are thread-safe, and are equal if their bytes are equal.
 */
public final class Cert {

  /** A certificate's size limit. Even device certificates with measurements stay below 8 kB. */
  public static final int BYTES_MAX = 16 << 10;

  public static final int KEY_DIGITAL_SIGNATURE = 0x80;
  public static final int KEY_CERT_SIGN = 0x04;
  public static final int KEY_CRL_SIGN = 0x02;

  private static final int EXTENSIONS_MAX = 64;

  private final byte[] der;
  private final int tbsFrom;
  private final int tbsTo;
  private final BigInteger serial;
  private final SignatureAlgorithm algorithm;
  private final byte[] signature;
  private final byte[] issuer;
  private final byte[] subject;
  private final Instant notBefore;
  private final Instant notAfter;
  private final byte[] spki;
  private final VerifyKey key;
  private final Extensions extensions;
  private volatile @Nullable String sha256;
  private volatile @Nullable String commonName;

  private Cert(byte[] der) {
    this.der = der;
    Der outer = Der.of(der);
    Der certificate = outer.sequence();
    outer.end();
    Der tbs = certificate.sequence();
    this.tbsFrom = tbs.headerAt();
    this.tbsTo = tbs.endAt();
    byte[] outerAlgorithm = algorithmBytes(certificate);
    this.signature = certificate.bits();
    certificate.end();
    if (tbs.read(0xa0).smallInteger() != 2) {
      throw new AttestException("X509_VERSION", "another version", "v3");
    }
    this.serial = tbs.integer(21);
    Der inner = tbs.sequence();
    if (!Arrays.equals(inner.element(), outerAlgorithm)) {
      throw new AttestException(
          "X509_ALGORITHMS", "two different ones", "the same inside and outside");
    }
    this.algorithm = SignatureAlgorithm.of(inner);
    this.issuer = name(tbs.sequence());
    Der validity = tbs.sequence();
    this.notBefore = X509Time.read(validity);
    this.notAfter = X509Time.read(validity);
    validity.end();
    this.subject = name(tbs.sequence());
    this.spki = tbs.sequence().element();
    this.key = VerifyKey.ofSpki(spki);
    uniqueId(tbs, 1);
    uniqueId(tbs, 2);
    this.extensions = tbs.atEnd() ? Extensions.none() : Extensions.read(tbs.read(0xa3).sequence());
    tbs.end();
  }

  /**
   * Skips the optional issuerUniqueID (number 1) or subjectUniqueID (number 2) field. Both implicit
   * and explicit ASN.1 tagging are accepted, because some vendors use the latter.
   */
  private static void uniqueId(Der tbs, int number) {
    if (tbs.peek() == (0xa0 | number)) {
      Der wrapped = tbs.any();
      wrapped.bits();
      wrapped.end();
    } else if (tbs.peek() == (0x80 | number)) {
      Der bits = tbs.any();
      if (bits.length() < 2 || bits.byteAt(0) > 7) {
        throw new AttestException("X509_UNIQUE_ID", "other bytes", "a bit string");
      }
    }
  }

  private static byte[] algorithmBytes(Der certificate) {
    return certificate.sequence().element();
  }

  /**
   * Parses exactly one DER certificate.
   *
   * @throws AttestException if it is not a v3 certificate with a supported key
   */
  public static Cert parse(byte[] der) {
    if (der.length > BYTES_MAX) {
      throw new AttestException("CERTIFICATE_SIZE", der.length + " bytes", "at most " + BYTES_MAX);
    }
    return new Cert(der.clone());
  }

  /**
   * Parses up to {@code countMax} concatenated PEM or DER certificates. Only white space and NUL
   * may surround the PEM blocks.
   */
  public static List<Cert> parseAll(byte[] pemOrDer, int countMax) {
    List<Cert> certs = new ArrayList<>();
    for (byte[] der : Pem.certificates(pemOrDer, countMax)) {
      certs.add(parse(der));
    }
    return certs;
  }

  /** Returns the DER encoding. The caller must not modify the array. */
  public byte[] der() {
    return der;
  }

  /** Returns the SHA-256 of the DER encoding, in lower-case hex. */
  public String sha256() {
    String known = sha256;
    if (known == null) {
      known = Hashes.sha256Hex(der);
      sha256 = known;
    }
    return known;
  }

  public BigInteger serial() {
    return serial;
  }

  /** Returns the issuer's name in DER encoding. */
  public byte[] issuer() {
    return issuer;
  }

  /** Returns the subject's name in DER encoding. */
  public byte[] subject() {
    return subject;
  }

  /** Returns the subject's common name, or "" if the subject has none. */
  public String commonName() {
    String known = commonName;
    if (known == null) {
      known = commonName(subject);
      commonName = known;
    }
    return known;
  }

  /** Returns the issuer's common name, or "" if the issuer has none. */
  public String issuerCommonName() {
    return commonName(issuer);
  }

  public Instant notBefore() {
    return notBefore;
  }

  /** Returns the end of the validity period, inclusive. */
  public Instant notAfter() {
    return notAfter;
  }

  /** Returns the public key as a DER SubjectPublicKeyInfo. */
  public byte[] spki() {
    return spki;
  }

  public VerifyKey key() {
    return key;
  }

  public SignatureAlgorithm algorithm() {
    return algorithm;
  }

  public boolean selfIssued() {
    return Arrays.equals(issuer, subject);
  }

  public boolean isCa() {
    return extensions.ca;
  }

  /** The maximum number of intermediate CAs below this one, or -1 for no limit. */
  public int pathLen() {
    return extensions.pathLen;
  }

  /** Returns the keyUsage flags, such as {@link #KEY_CERT_SIGN}, or -1 without that extension. */
  public int keyUsage() {
    return extensions.keyUsage;
  }

  /** Returns the extended key usages as dotted OIDs, or an empty set if there are none. */
  public Set<String> extendedKeyUsages() {
    return extensions.extendedKeyUsages;
  }

  /** The value of an extension (the contents of its OCTET STRING), by dotted OID. */
  public Optional<byte[]> extension(String oid) {
    return Optional.ofNullable(extensions.values.get(oid));
  }

  /** Returns the OIDs of the critical extensions that this class does not support. */
  public Set<String> unknownCritical() {
    return extensions.unknownCritical;
  }

  /** Returns whether the given key signed this certificate. Nothing else is checked. */
  public boolean signedBy(VerifyKey signer) {
    return signer.verifies(algorithm, der, tbsFrom, tbsTo, signature);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cert cert && Arrays.equals(der, cert.der);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(der);
  }

  @Override
  public String toString() {
    return commonName() + " (" + sha256().substring(0, 16) + "…)";
  }

  /** Validates the structure of an X.509 name and returns its DER encoding. */
  private static byte[] name(Der sequence) {
    while (!sequence.atEnd()) {
      Der set = sequence.read(Der.SET);
      do {
        Der pair = set.sequence();
        pair.oid();
        pair.any();
        pair.end();
      } while (!set.atEnd());
    }
    return sequence.element();
  }

  static String commonName(byte[] name) {
    Der sequence = Der.of(name).sequence();
    String found = "";
    while (!sequence.atEnd()) {
      Der set = sequence.read(Der.SET);
      while (!set.atEnd()) {
        Der pair = set.sequence();
        if (pair.oid().equals("2.5.4.3")) {
          found = new String(pair.any().contents(), StandardCharsets.UTF_8);
        }
      }
    }
    return found;
  }

  private static final class Extensions {
    private static final Set<String> UNDERSTOOD = Set.of("2.5.29.15", "2.5.29.19", "2.5.29.37");

    /**
     * The OIDs of the extensions for name and policy constraints, which this class does not
     * support. They must not be ignored, so they count as unknown critical extensions even if they
     * are not marked critical.
     */
    private static final Set<String> CONSTRAINTS = Set.of("2.5.29.30", "2.5.29.33", "2.5.29.36");

    private final Map<String, byte[]> values = new LinkedHashMap<>();
    private final Set<String> unknownCritical = new java.util.LinkedHashSet<>();
    private boolean ca;
    private int pathLen = -1;
    private int keyUsage = -1;
    private Set<String> extendedKeyUsages = Set.of();

    static Extensions none() {
      return new Extensions();
    }

    static Extensions read(Der list) {
      Extensions extensions = new Extensions();
      while (!list.atEnd()) {
        extensions.add(list.sequence());
      }
      extensions.basicConstraints();
      extensions.usages();
      return extensions;
    }

    private void add(Der extension) {
      String oid = extension.oid();
      boolean critical = extension.peek() == Der.BOOLEAN && extension.bool();
      byte[] value = extension.octets();
      extension.end();
      if (values.size() >= EXTENSIONS_MAX || values.put(oid, value) != null) {
        throw new AttestException("X509_EXTENSION", oid + " again or too many", "each once");
      }
      if (critical ? !UNDERSTOOD.contains(oid) : CONSTRAINTS.contains(oid)) {
        unknownCritical.add(oid);
      }
    }

    private void basicConstraints() {
      byte[] value = values.get("2.5.29.19");
      if (value == null) {
        return;
      }
      Der outer = Der.of(value);
      Der constraints = outer.sequence();
      outer.end();
      ca = constraints.peek() == Der.BOOLEAN && constraints.bool();
      if (constraints.peek() == Der.INTEGER) {
        pathLen = constraints.smallInteger();
      }
      constraints.end();
    }

    private void usages() {
      byte[] usage = values.get("2.5.29.15");
      if (usage != null) {
        Der outer = Der.of(usage);
        Der bits = outer.read(Der.BIT_STRING);
        outer.end();
        if (bits.length() == 0 || bits.byteAt(0) > 7) {
          throw new AttestException("X509_EXTENSION", "a malformed keyUsage", "a bit string");
        }
        int unused = bits.length() == 2 ? bits.byteAt(0) : 0;
        keyUsage = bits.length() >= 2 ? bits.byteAt(1) >> unused << unused : 0;
      }
      byte[] extended = values.get("2.5.29.37");
      if (extended != null) {
        Set<String> oids = new java.util.LinkedHashSet<>();
        Der list = Der.of(extended).sequence();
        while (!list.atEnd() && oids.size() < EXTENSIONS_MAX) {
          oids.add(list.oid());
        }
        extendedKeyUsages = Set.copyOf(oids);
      }
    }
  }
}
