package network.assay.oracle.verify.attest.snp;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.Der;

/**
 * The certificate of a key that signs SNP reports: a chip's key (VCEK) or a cloud provider's key
 * (VLEK). Its fields come from AMD's extensions (document 57230, OID arc 1.3.6.1.4.1.3704.1).
 *
 * @param product the product named in the certificate; empty if absent or unknown
 * @param tcb the firmware patch levels; empty if any of the product's levels is missing
 * @param hardwareId the chip's id, whose length depends on the product; empty for a VLEK
 * @param providerId the cloud provider's id; empty for a VCEK
 */
record EndorsementKey(
    Cert cert,
    boolean vlek,
    Optional<SnpProduct> product,
    Optional<TcbVersion> tcb,
    Optional<byte[]> hardwareId,
    Optional<String> providerId) {
  private static final String ARC = "1.3.6.1.4.1.3704.1.";
  private static final String VCEK = "SEV-VCEK";
  private static final String VLEK = "SEV-VLEK";

  /** Returns whether the certificate's common name marks it as a VCEK or a VLEK. */
  static boolean isOne(Cert cert) {
    String name = cert.commonName();
    return name.equals(VCEK) || name.equals(VLEK);
  }

  static EndorsementKey of(Cert cert) {
    boolean vlek = cert.commonName().equals(VLEK);
    Optional<SnpProduct> product =
        cert.extension(ARC + "2").map(EndorsementKey::text).flatMap(SnpProduct::ofName);
    return new EndorsementKey(
        cert,
        vlek,
        product,
        product.flatMap(p -> tcb(cert, p)),
        product.flatMap(p -> cert.extension(ARC + "4").map(raw -> hardwareId(raw, p))),
        cert.extension(ARC + "5").map(EndorsementKey::text));
  }

  private static Optional<TcbVersion> tcb(Cert cert, SnpProduct product) {
    Optional<Integer> bootloader = level(cert, 1);
    Optional<Integer> tee = level(cert, 2);
    Optional<Integer> snp = level(cert, 3);
    Optional<Integer> microcode = level(cert, 8);
    Optional<Integer> fmc = product.hasFmc() ? level(cert, 9) : Optional.of(0);
    if (bootloader.isEmpty()
        || tee.isEmpty()
        || snp.isEmpty()
        || microcode.isEmpty()
        || fmc.isEmpty()) {
      return Optional.empty();
    }
    boolean reserved = true;
    for (int spare = 4; spare <= 7; spare++) {
      reserved &= level(cert, spare).orElse(0) == 0;
    }
    return Optional.of(
        new TcbVersion(
            fmc.get(), bootloader.get(), tee.get(), snp.get(), microcode.get(), reserved));
  }

  private static Optional<Integer> level(Cert cert, int index) {
    return cert.extension(ARC + "3." + index).map(EndorsementKey::level);
  }

  private static int level(byte[] value) {
    Der outer = Der.of(value);
    int level = outer.smallInteger();
    outer.end();
    if (level < 0 || level > 0xff) {
      throw new AttestException("SNP_EXTENSION", "level " + level, "0 to 255");
    }
    return level;
  }

  private static String text(byte[] value) {
    Der outer = Der.of(value);
    byte[] contents = outer.any().contents();
    outer.end();
    return new String(contents, StandardCharsets.US_ASCII);
  }

  /** Reads the chip id. AMD issues it as raw bytes, or in older certificates as an OCTET STRING. */
  private static byte[] hardwareId(byte[] value, SnpProduct product) {
    int wanted = product.chipIdBytes();
    if (value.length == wanted) {
      return value;
    }
    Der outer = Der.of(value);
    byte[] inner = outer.octets();
    outer.end();
    if (inner.length != wanted) {
      throw new AttestException("SNP_EXTENSION", "HWID of " + inner.length, wanted + " bytes");
    }
    return inner;
  }

  String title() {
    return vlek ? VLEK : VCEK;
  }

  /** Returns the prefix for the names of this key's checks, as in "vcek.chain". */
  String claim() {
    return vlek ? "vlek" : "vcek";
  }
}
