package network.assay.oracle.inference.sealed;

import java.util.Base64;
import java.util.NoSuchElementException;
import java.util.Optional;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.verify.attest.job.TeeMachine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The two fields that an exported receipt adds. Other verifiers ignore them. Nothing here is
 * trusted: the enclave's statement binds both.
 *
 * @param evidence an encoded {@code EvidencePackage}
 * @param manifest the canonical bytes of the model's manifest
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EnclaveProof(byte[] evidence, byte[] manifest) {
  private static final String EVIDENCE = "evidence";
  private static final String MANIFEST = "manifest";

  /**
   * Empty if the document has neither field.
   *
   * @throws ProtocolException if it has only one, or if one is malformed
   */
  public static Optional<EnclaveProof> in(JsonNode document) {
    if (!document.has(EVIDENCE) && !document.has(MANIFEST)) {
      return Optional.empty();
    }
    return Optional.of(new EnclaveProof(base64(document, EVIDENCE), base64(document, MANIFEST)));
  }

  private static byte[] base64(JsonNode document, String field) {
    try {
      return Base64.getDecoder().decode(document.path(field).stringValueOpt().orElseThrow());
    } catch (NoSuchElementException | IllegalArgumentException _) {
      throw new ProtocolException(
          "MALFORMED_RECEIPT", "Base64 in both evidence and manifest", "no such " + field);
    }
  }

  /** What accepted evidence and its manifest show. */
  public static TeeSummary summary(TeeMachine machine, Manifest model) {
    Manifest.Source source = model.source();
    String origin =
        source.repository().isEmpty()
            ? model.name()
            : source.repository() + "@" + source.revision();
    String weights = origin + ", SHA-256 " + model.file(Manifest.WEIGHTS).sha256();
    return new TeeSummary(machine.hardware(), machine.application(), weights);
  }

  public ObjectNode addTo(ObjectNode document) {
    return document
        .put(EVIDENCE, Base64.getEncoder().encodeToString(evidence))
        .put(MANIFEST, Base64.getEncoder().encodeToString(manifest));
  }
}
