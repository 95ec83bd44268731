package network.assay.oracle.verify.attest.compose;

import java.util.List;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.dcap.DcapVerifier;
import network.assay.oracle.verify.attest.ear.EarVerifier;
import network.assay.oracle.verify.attest.eventlog.EventLogVerifier;
import network.assay.oracle.verify.attest.eventlog.LoggedQuotes;
import network.assay.oracle.verify.attest.nitro.NitroVerifier;
import network.assay.oracle.verify.attest.nvidia.NvidiaVerifier;
import network.assay.oracle.verify.attest.snp.SnpVerifier;
import network.assay.oracle.verify.attest.tpm.TpmVerifier;
import network.assay.oracle.verify.attest.x509.LinkCache;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/** Creates an {@link Attestation} with the verifiers of all supported families. */
public final class Verifiers {
  /** The number of verified certificate and CRL signatures to cache, at about 200 bytes each. */
  private static final int LINKS_MAX = 16_384;

  private Verifiers() {}

  /** Returns all verifiers, without trusting any signer of attestation results (EARs). */
  public static Attestation all() {
    return all(List.of());
  }

  /**
   * Returns all verifiers. Those whose format has a distinctive marker are tried first.
   *
   * @param earKeys the keys of external verifiers whose attestation results (EARs) are trusted
   */
  public static Attestation all(List<? extends VerifyKey> earKeys) {
    LinkCache links = new LinkCache(LINKS_MAX);
    PaddedQuotes dcap = new PaddedQuotes(new DcapVerifier());
    SnpVerifier snp = new SnpVerifier(links);
    TpmVerifier tpm = new TpmVerifier(List.of(snp, dcap), links);
    return new Attestation(
        List.of(
            new NvidiaVerifier(links),
            new NitroVerifier(links),
            new LoggedQuotes(dcap),
            tpm,
            snp,
            new EventLogVerifier(List.of(dcap, tpm)),
            new EarVerifier(earKeys)));
  }
}
