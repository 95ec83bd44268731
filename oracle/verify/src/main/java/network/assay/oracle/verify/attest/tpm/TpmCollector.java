package network.assay.oracle.verify.attest.tpm;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.eventlog.EventLog;

/** Detects the format of TPM evidence, parses it, and merges in its attachments. */
final class TpmCollector {
  private TpmCollector() {}

  static boolean looksLike(byte[] raw) {
    return isMessage(raw)
        || HclReport.looksLike(raw)
        || AzureEvidence.looksLikeBinary(raw)
        || GoogleAttestation.looksLike(raw)
        || KeylimeQuote.looksLike(raw)
        || AzureEvidence.looksLikeJson(raw)
        || TpmJson.looksLike(raw);
  }

  /**
   * Combines the evidence, its attachments and the collateral's AK certificates.
   *
   * @throws AttestException if the evidence is malformed or in an unknown format
   */
  static TpmEvidence collect(Evidence evidence, Collateral collateral) {
    TpmEvidence read = read(evidence.raw(), evidence.attachments());
    return read.beside(
        hclAmong(evidence.attachments()),
        TpmBeside.publicArea(evidence.attachments()),
        TpmBeside.plainKey(evidence.attachments()),
        certificates(read, evidence, collateral),
        evidence.attachments().stream().filter(EventLog::looksLike).findFirst());
  }

  /** Returns whether the bytes are a TPMS_ATTEST or a length-prefixed TPM2B_ATTEST. */
  static boolean isMessage(byte[] raw) {
    return TpmQuote.looksLike(raw)
        || (raw.length > 8
            && (((raw[0] & 0xff) << 8) | (raw[1] & 0xff)) == raw.length - 2
            && TpmQuote.looksLike(Arrays.copyOfRange(raw, 2, 9)));
  }

  /** Parses a quote from a TPMS_ATTEST or a TPM2B_ATTEST. */
  static TpmQuote message(byte[] raw) {
    return TpmQuote.read(TpmQuote.looksLike(raw) ? raw : Arrays.copyOfRange(raw, 2, raw.length));
  }

  private static TpmEvidence read(byte[] raw, List<byte[]> attachments) {
    if (isMessage(raw)) {
      TpmQuote quote = message(raw);
      TpmSignature signature = signature(attachments, quote);
      return TpmEvidence.of(
          List.of(
              new SignedQuote(quote, signature, TpmBeside.values(quote, signature, attachments))));
    }
    if (HclReport.looksLike(raw)) {
      return hclAlone(HclReport.read(raw), attachments);
    }
    if (AzureEvidence.looksLikeBinary(raw)) {
      return TpmEvidence.of(List.of(AzureEvidence.readBinary(raw)));
    }
    if (GoogleAttestation.looksLike(raw)) {
      return GoogleAttestation.read(raw);
    }
    if (KeylimeQuote.looksLike(raw)) {
      return KeylimeQuote.read(raw);
    }
    if (AzureEvidence.looksLikeJson(raw)) {
      return AzureEvidence.read(raw);
    }
    if (TpmJson.looksLike(raw)) {
      return TpmJson.read(raw);
    }
    throw new AttestException(
        "TPM_EVIDENCE", "none of the known forms", "a quote, an HCL report or a cloud's message");
  }

  private static TpmEvidence hclAlone(HclReport hcl, List<byte[]> attachments) {
    List<SignedQuote> quotes =
        attachments.stream()
            .filter(AzureEvidence::looksLikeBinary)
            .findFirst()
            .map(AzureEvidence::readBinary)
            .or(() -> loose(attachments))
            .map(List::of)
            .orElse(List.of());
    return TpmEvidence.of(quotes).vouched(Optional.of(hcl), Optional.empty());
  }

  /** Assembles a quote whose message, signature and PCR values are separate attachments. */
  private static Optional<SignedQuote> loose(List<byte[]> attachments) {
    for (byte[] raw : attachments) {
      if (isMessage(raw)) {
        TpmQuote quote = message(raw);
        TpmSignature signature = signature(attachments, quote);
        return Optional.of(
            new SignedQuote(quote, signature, TpmBeside.values(quote, signature, attachments)));
      }
    }
    return Optional.empty();
  }

  private static TpmSignature signature(List<byte[]> attachments, TpmQuote quote) {
    for (byte[] raw : attachments) {
      boolean bare = raw.length == 256 || raw.length == 384 || raw.length == 512;
      boolean der = raw.length < 150 && raw.length > 60 && raw[0] == 0x30;
      if (bare || der || structure(raw)) {
        try {
          return signature(raw, quote);
        } catch (AttestException e) {
          // The attachment is not a valid signature, so try the next one.
        }
      }
    }
    throw new AttestException("TPM_EVIDENCE", "a quote without its signature", "a signature too");
  }

  private static boolean structure(byte[] raw) {
    return raw.length >= 8
        && raw.length <= 1032
        && raw[0] == 0
        && raw[1] >= 0x14
        && raw[1] <= 0x18
        && raw[2] == 0;
  }

  static TpmSignature signature(byte[] raw, TpmQuote quote) {
    return structure(raw) ? TpmSignature.read(raw) : TpmSignature.plain(raw, quote);
  }

  private static Optional<HclReport> hclAmong(List<byte[]> attachments) {
    return attachments.stream().filter(HclReport::looksLike).findFirst().map(HclReport::read);
  }

  private static List<byte[]> certificates(
      TpmEvidence read, Evidence evidence, Collateral collateral) {
    List<byte[]> found = new java.util.ArrayList<>(read.certificates());
    found.addAll(evidence.attachments());
    for (Collateral.Item item : collateral.find(Collateral.Kind.TPM_AK_CHAIN, "ak")) {
      found.add(item.raw());
      found.addAll(item.issuerChain());
    }
    return found;
  }
}
