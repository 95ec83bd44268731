package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.json.StrictJson;
import network.assay.oracle.verify.attest.snp.SnpReport;
import network.assay.oracle.verify.attest.wire.SavedFile;

/**
 * Evidence found in a user's file: raw, or wrapped in up to four layers of hex, base64 or JSON. The
 * other values of the same JSON document become attachments.
 *
 * @param raw the evidence itself
 * @param beside the other values found in the same wrapping
 */
record EvidenceFile(Family family, byte[] raw, List<byte[]> beside) {
  static final int LAYERS_MAX = 4;

  /**
   * The maximum number of attachments. If a file has more values, the short values, such as labels
   * and digests, are dropped.
   */
  private static final int BESIDE_MAX = 256;

  private static final int SHORT_BYTES = 64;

  private static final Pattern JSON_START = Pattern.compile("\\s*(\\{|\\[|//)");

  /**
   * The order in which the main evidence is chosen when a file holds several types of evidence. The
   * most informative type is first.
   */
  private static final List<Family> ORDER =
      List.of(
          Family.TPM,
          Family.TDX,
          Family.SGX,
          Family.SNP,
          Family.NITRO,
          Family.NVIDIA_GPU,
          Family.NVIDIA_SWITCH,
          Family.EAR,
          Family.EVENTLOG);

  private static final String DSTACK_MESSAGE_PACK = "\u0083\u00a7version\u0001\u00a8platform";
  private static final int DSTACK_PLATFORMS = 5;

  /**
   * Finds the evidence in a file's bytes.
   *
   * @throws AttestException for example UNKNOWN_EVIDENCE if the file holds no known type of
   *     evidence
   */
  static EvidenceFile find(byte[] bytes, Attestation attestation) {
    if (bytes.length == 0 || bytes.length > 2 * Evidence.RAW_BYTES_MAX) {
      throw new AttestException(
          "EVIDENCE_SIZE", bytes.length + " bytes", "1 to " + 2 * Evidence.RAW_BYTES_MAX);
    }
    byte[] content = SavedFile.content(bytes);
    return inLayers(Yaml.looksLike(content) ? Yaml.toJson(content) : content, attestation);
  }

  private static EvidenceFile inLayers(byte[] bytes, Attestation attestation) {
    List<byte[]> layer = List.of(bytes);
    for (int depth = 0; depth <= LAYERS_MAX; depth++) {
      Optional<EvidenceFile> found = among(layer, attestation);
      if (found.isPresent()) {
        boolean whole = depth == 0 && found.get().family() != Family.TPM;
        return whole ? found.get() : found.get().with(QuoteCollateral.parts(bytes));
      }
      List<byte[]> next = Unwrap.each(layer);
      if (next.equals(layer)) {
        break; // Unwrapping changed nothing, so this is the innermost layer.
      }
      layer = next;
    }
    if (layer.stream().anyMatch(EvidenceFile::isDstacksOwn)) {
      throw new AttestException(
          "UNKNOWN_EVIDENCE",
          "dstack's own format, as its call Attest returns it",
          "the JSON of dstack's call GetQuote, which has the quote and the event log");
    }
    if (JSON_START
        .matcher(new String(bytes, 0, Math.min(bytes.length, SHORT_BYTES), ISO_8859_1))
        .lookingAt()) {
      // Throws on a JSON syntax error, which is more helpful than the general error below.
      var _ = StrictJson.parse(bytes, 2 * Evidence.RAW_BYTES_MAX, "UNKNOWN_EVIDENCE");
    }
    throw new AttestException(
        "UNKNOWN_EVIDENCE",
        bytes.length + " bytes of no family",
        "a quote, report, document or result, raw or in hex, base64 or JSON");
  }

  /**
   * Returns whether the bytes are in dstack's own attestation format. Version 0 of that format uses
   * the SCALE encoding, and begins with the version, a platform and a length. Version 1 uses
   * MessagePack.
   */
  private static boolean isDstacksOwn(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(bytes.length, SHORT_BYTES), ISO_8859_1);
    if (start.startsWith(DSTACK_MESSAGE_PACK)) {
      return true;
    }
    if (bytes.length < 4 || bytes[0] != 0 || bytes[1] < 0 || bytes[1] >= DSTACK_PLATFORMS) {
      return false;
    }
    // SCALE encodes a length in two bytes if its two lowest bits are 01.
    int compact = (bytes[2] & 0xff) | (bytes[3] & 0xff) << 8;
    return (compact & 3) == 1 && compact >> 2 > SHORT_BYTES && compact >> 2 < bytes.length;
  }

  private EvidenceFile with(List<byte[]> more) {
    List<byte[]> all = new ArrayList<>(beside);
    all.addAll(more);
    return new EvidenceFile(family, raw, List.copyOf(all));
  }

  private static Optional<EvidenceFile> among(List<byte[]> layer, Attestation attestation) {
    EvidenceFile best = null;
    int bestAt = -1;
    for (int i = 0; i < layer.size(); i++) {
      byte[] candidate = layer.get(i);
      Optional<Family> family =
          candidate.length > 0 && candidate.length <= Evidence.RAW_BYTES_MAX
              ? attestation.detect(candidate)
              : Optional.empty();
      if (family.isPresent() && (best == null || rank(family.get()) < rank(best.family()))) {
        best = new EvidenceFile(family.get(), candidate, List.of());
        bestAt = i;
      }
    }
    if (best == null) {
      return Optional.empty();
    }
    List<byte[]> beside = new ArrayList<>();
    boolean crowded = layer.size() > BESIDE_MAX;
    for (int i = 0; i < layer.size() && beside.size() < BESIDE_MAX; i++) {
      if (i != bestAt && layer.get(i).length > (crowded ? SHORT_BYTES : 0)) {
        beside.add(layer.get(i));
      }
    }
    return Optional.of(new EvidenceFile(best.family(), best.raw(), beside));
  }

  /**
   * Returns the evidence, without the extra bytes that may follow an SNP report. The extra bytes
   * are whitespace, or the runtime data of Azure's HCL structure. That data is recognised by its
   * header of three 32-bit words: size, version and report type 2.
   */
  byte[] trimmed() {
    if (family != Family.SNP || raw.length <= SnpReport.BYTES || raw[0] == 0 || raw[1] != 0) {
      return raw;
    }
    ByteBuffer words = ByteBuffer.wrap(raw).order(ByteOrder.LITTLE_ENDIAN);
    int rest = raw.length - SnpReport.BYTES;
    boolean hcl =
        rest >= 12
            && words.getInt(SnpReport.BYTES + 4) >>> 2 == 0
            && words.getInt(SnpReport.BYTES + 8) == 2;
    return hcl || new String(raw, SnpReport.BYTES, rest, ISO_8859_1).isBlank()
        ? Arrays.copyOf(raw, SnpReport.BYTES)
        : raw;
  }

  private static int rank(Family family) {
    return ORDER.indexOf(family);
  }
}
