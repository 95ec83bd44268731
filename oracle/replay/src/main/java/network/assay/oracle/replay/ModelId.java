package network.assay.oracle.replay;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Workload;

/**
 * A registered model: its name, its precision and the hashes of its files.
 *
 * <p>The files are class-path resources, and are used only if they match these hashes.
 *
 * @param name the name that users type, such as {@code all-MiniLM-L6-v2}
 * @param precision the profile that selects the tolerance, in lower case, such as {@code fp32}
 * @param weightsSha256 SHA-256 of the ONNX file, 64 lower-case hexadecimal digits
 * @param tokenizerSha256 SHA-256 of tokenizer.json, 64 lower-case hexadecimal digits
 * @param weightsResource absolute class-path name of the ONNX file
 * @param tokenizerResource absolute class-path name of tokenizer.json
 */
public record ModelId(
    String name,
    String precision,
    String weightsSha256,
    String tokenizerSha256,
    String weightsResource,
    String tokenizerResource) {

  private static final String DOMAIN = "assay/model/v1";

  /** Rejects a name, profile or hash that is not in canonical form. */
  public ModelId {
    require(
        name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}"),
        "a model name of 1..64 letters, digits, . _ -",
        name);
    require(
        precision.matches("[a-z0-9]{1,16}"),
        "a precision profile of 1..16 lower-case letters or digits",
        precision);
    require(
        weightsSha256.matches("[0-9a-f]{64}"),
        "the SHA-256 of the weights in 64 hex digits",
        weightsSha256);
    require(
        tokenizerSha256.matches("[0-9a-f]{64}"),
        "the SHA-256 of the tokenizer in 64 hex digits",
        tokenizerSha256);
  }

  /**
   * Returns the hash that identifies this model in contracts and evidence:
   * keccak256("assay/model/v1" ‖ sha256(weights) ‖ sha256(tokenizer) ‖ utf8(precision)). The only
   * variable-length field is last, which makes the encoding unambiguous.
   */
  public Bytes32 modelHash() {
    HexFormat hex = HexFormat.of();
    return Keccak.hash(
        DOMAIN.getBytes(StandardCharsets.US_ASCII),
        hex.parseHex(weightsSha256),
        hex.parseHex(tokenizerSha256),
        precision.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the model's workload: {@link Workload#EMBEDDINGS} or {@link Workload#CHAT}. */
  public Workload kind() {
    return Workload.ofModel(modelHash());
  }

  /** Returns this model with another precision profile, which is appended to its name. */
  ModelId in(String profile) {
    return new ModelId(
        name + "-" + profile,
        profile,
        weightsSha256,
        tokenizerSha256,
        weightsResource,
        tokenizerResource);
  }

  private static void require(boolean holds, String want, String got) {
    if (!holds) {
      throw new IllegalArgumentException("expected " + want + ", got \"" + got + "\"");
    }
  }
}
