package network.assay.oracle.tools.attest;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.json.StrictJson;
import network.assay.oracle.verify.attest.wire.SavedFile;
import tools.jackson.databind.JsonNode;

/**
 * Something that a user supplied and that is not collateral.
 *
 * @param family empty if the bytes are no evidence of a known kind
 * @param description what it is and where it was found
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content where needed
record EvidencePart(Optional<Family> family, byte[] bytes, String description) {
  private static final int JSON_BYTES_MAX = 8 << 20;
  private static final int NAME_CHARS_MAX = 64;

  /** Members whose name promises evidence, even if their format is unknown here. */
  private static final Pattern EVIDENCE_NAME =
      Pattern.compile(
          "(?i)[\\w-]*(event[_-]?logs?|ima[_-]?log|ccel|aael|(gpu|nvidia|device)[_-]?(evidence|payload))");

  /** All evidence in a file's content, however deeply it is wrapped. */
  static List<EvidencePart> in(byte[] content, String file, Attestation attestation) {
    byte[] json = SuppliedFiles.json(content);
    List<EvidencePart> found = detected(List.of(json), file, attestation);
    try {
      unknownMembers(
          StrictJson.parse(json, JSON_BYTES_MAX, "MALFORMED_JSON"), file, attestation, found);
    } catch (AttestException notJson) {
      // Only JSON has members.
    }
    return found;
  }

  private static List<EvidencePart> detected(
      List<byte[]> start, String file, Attestation attestation) {
    Map<String, EvidencePart> found = new LinkedHashMap<>();
    List<byte[]> layer = start;
    for (int depth = 0; depth <= EvidenceFile.LAYERS_MAX; depth++) {
      for (byte[] bytes : layer) {
        if (bytes.length > 0
            && bytes.length <= Evidence.RAW_BYTES_MAX
            && SavedFile.decode(bytes).isEmpty()) {
          attestation
              .detect(bytes)
              .ifPresent(family ->
                  found.putIfAbsent(
                      Hashes.sha256Hex(bytes),
                      new EvidencePart(
                          Optional.of(family), bytes, family.label() + " evidence in " + file)));
        }
      }
      List<byte[]> next = Unwrap.each(layer);
      if (next.equals(layer)) {
        break;
      }
      layer = next;
    }
    return new ArrayList<>(found.values());
  }

  private static void unknownMembers(
      JsonNode node, String file, Attestation attestation, List<EvidencePart> into) {
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      String name = member.getKey();
      JsonNode value = member.getValue();
      boolean filled = !value.isEmpty() || !value.stringValue("").isBlank();

      if (filled && name.length() <= NAME_CHARS_MAX && EVIDENCE_NAME.matcher(name).matches()) {
        List<byte[]> leaves = new ArrayList<>();
        Unwrap.collect(value, leaves);
        if (detected(leaves, file, attestation).isEmpty()) {
          into.add(
              new EvidencePart(
                  Optional.empty(),
                  new byte[0],
                  "the field \"" + name + "\" in " + file + ", whose format is unknown"));
        }
      }
    }
    node.forEach(child -> unknownMembers(child, file, attestation, into));
  }

  boolean is(Family other) {
    return family.equals(Optional.of(other));
  }
}
