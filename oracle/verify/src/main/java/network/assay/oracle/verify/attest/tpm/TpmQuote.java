package network.assay.oracle.verify.attest.tpm;

import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.eventlog.HashAlgorithm;
import network.assay.oracle.verify.attest.wire.ByteReader;

/**
 * A parsed TPM quote, which is a big-endian TPMS_ATTEST structure.
 *
 * @param raw the signed bytes
 * @param signerName the TPM2B_NAME of the signing key
 * @param extraData the verifier's nonce
 * @param clockMillis the TPM's clock, which persists across resets and restarts
 * @param firmware the vendor's firmware version
 * @param selections the selected PCRs by bank, in the order in which they were hashed
 * @param pcrDigest the hash of the selected PCR values
 */
record TpmQuote(
    byte[] raw,
    byte[] signerName,
    byte[] extraData,
    long clockMillis,
    long resets,
    long restarts,
    long firmware,
    List<Selection> selections,
    byte[] pcrDigest) {
  /**
   * The prefix of data that the TPM itself generated (TPM_GENERATED_VALUE). An attestation key
   * refuses to sign external data with this prefix, so quotes cannot be forged.
   */
  static final long MAGIC = 0xff544347L;

  private static final int TYPE_QUOTE = 0x8018;
  private static final int NAME_MAX = 66;
  private static final int EXTRA_MAX = 64;
  private static final int SELECTIONS_MAX = 5;

  /**
   * The selected PCRs of one bank.
   *
   * @param bank the bank's hash algorithm
   * @param pcrs the PCR indices, ascending
   */
  record Selection(HashAlgorithm bank, List<Integer> pcrs) {}

  static boolean looksLike(byte[] raw) {
    return raw.length > 6
        && (raw[0] & 0xff) == 0xff
        && raw[1] == 'T'
        && raw[2] == 'C'
        && raw[3] == 'G';
  }

  /**
   * Parses a quote.
   *
   * @throws AttestException if it is malformed, or has the wrong magic value or type
   */
  static TpmQuote read(byte[] raw) {
    ByteReader in = new ByteReader(raw, "TPMS_ATTEST");
    long magic = in.u32be();
    int type = in.u16be();
    if (magic != MAGIC || type != TYPE_QUOTE) {
      throw new AttestException(
          "TPM_QUOTE",
          "magic " + Long.toHexString(magic) + ", type " + Integer.toHexString(type),
          "ff544347, 8018");
    }
    byte[] name = sized(in, NAME_MAX, "name");
    byte[] extra = sized(in, EXTRA_MAX, "extra data");
    long clock = in.u64be();
    long resets = in.u32be();
    long restarts = in.u32be();
    in.skip(1);
    long firmware = in.u64be();
    List<Selection> selections = selections(in);
    byte[] digest = sized(in, EXTRA_MAX, "PCR digest");
    in.end();
    return new TpmQuote(raw, name, extra, clock, resets, restarts, firmware, selections, digest);
  }

  private static List<Selection> selections(ByteReader in) {
    long count = in.u32be();
    if (count > SELECTIONS_MAX) {
      throw new AttestException("TPM_SELECTION", count + " banks", "at most " + SELECTIONS_MAX);
    }
    List<Selection> found = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int id = in.u16be();
      HashAlgorithm bank =
          HashAlgorithm.of(id)
              .orElseThrow(
                  () -> new AttestException("TPM_SELECTION", "bank " + id, "a known hash"));
      int bytes = in.u8();
      if (bytes > 4) {
        throw new AttestException("TPM_SELECTION", bytes + " bytes of PCRs", "at most 4");
      }
      List<Integer> pcrs = new ArrayList<>();
      for (int index = 0; index < bytes * 8; index += 8) {
        bits(in.u8(), index, pcrs);
      }
      found.add(new Selection(bank, List.copyOf(pcrs)));
    }
    return List.copyOf(found);
  }

  private static void bits(int bitmap, int from, List<Integer> pcrs) {
    for (int bit = 0; bit < 8; bit++) {
      if ((bitmap >> bit & 1) != 0) {
        pcrs.add(from + bit);
      }
    }
  }

  private static byte[] sized(ByteReader in, int max, String what) {
    int length = in.u16be();
    if (length > max) {
      throw new AttestException("TPM_QUOTE", what + " of " + length, "at most " + max + " bytes");
    }
    return in.bytes(length);
  }
}
