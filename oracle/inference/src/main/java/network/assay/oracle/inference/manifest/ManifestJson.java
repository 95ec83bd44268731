package network.assay.oracle.inference.manifest;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The canonical bytes of a manifest, and the model id that follows from them. */
public final class ManifestJson {
  public static final String FORMAT = "assay-model/1";

  /**
   * The format of a manifest with one of {@link #BINDING_SETTINGS}. Releases up to 0.6.0 would
   * ignore those settings, and this format makes them ignore the whole model instead.
   */
  private static final String FORMAT_2 = "assay-model/2";

  private static final Set<String> BINDING_SETTINGS =
      Set.of(Manifest.SURCHARGE_PERCENT, SealedServing.CACHE_PRECISION, SealedServing.DRAFT_TOKENS);

  private static final JsonMapper JSON = JsonMapper.shared();

  private ManifestJson() {}

  /** Compact UTF-8 JSON with fields in a fixed order and map keys sorted. */
  public static byte[] write(Manifest manifest) {
    ObjectNode out = JSON.createObjectNode();
    out.put("format", formatOf(manifest))
        .put("name", manifest.name())
        .put("kind", manifest.kind())
        .put("precision", manifest.precision())
        .put("contextTokens", manifest.contextTokens());
    ArrayNode sourceFiles =
        out.putObject("source")
            .put("repository", manifest.source().repository())
            .put("revision", manifest.source().revision())
            .putArray("files");
    manifest.source().files().forEach(file -> write(file, sourceFiles.addObject()));
    ObjectNode files = out.putObject("files");
    manifest.files().forEach((role, file) -> write(file, files.putObject(role)));
    manifest.settings().forEach(out.putObject("settings")::put);
    manifest.bands().forEach(out.putObject("bands")::put);
    manifest.calibration().forEach(out.putObject("calibration")::put);
    return JSON.writeValueAsBytes(out);
  }

  private static String formatOf(Manifest manifest) {
    return Collections.disjoint(manifest.settings().keySet(), BINDING_SETTINGS) ? FORMAT : FORMAT_2;
  }

  private static void write(ModelFile file, ObjectNode out) {
    out.put("path", file.path()).put("sha256", file.sha256()).put("bytes", file.bytes());
  }

  /**
   * Parses untrusted bytes. Only what {@link #write} produces is accepted, so a manifest has one
   * id.
   *
   * @throws ModelException if the bytes are not a valid manifest
   */
  public static Manifest parse(byte[] bytes) {
    if (bytes.length > CatalogCalls.MANIFEST_BYTES_MAX) {
      throw new ModelException(
          "The manifest has %d bytes, but the limit is %d."
              .formatted(bytes.length, CatalogCalls.MANIFEST_BYTES_MAX));
    }
    Manifest manifest;
    try {
      manifest = read(JSON.readTree(bytes));
    } catch (JacksonException e) {
      throw new ModelException(
          "The manifest is not valid JSON, or a field is missing or of the wrong type.", e);
    }
    if (!Arrays.equals(bytes, write(manifest))) {
      throw new ModelException("The manifest is not in canonical form.");
    }
    ManifestRules.check(manifest);
    return manifest;
  }

  private static Manifest read(JsonNode in) {
    if (!List.of(FORMAT, FORMAT_2).contains(text(in.path("format")))) {
      throw new ModelException("The manifest's format is not " + FORMAT + " or " + FORMAT_2 + ".");
    }
    JsonNode source = in.path("source");
    return new Manifest(
        text(in.path("name")),
        text(in.path("kind")),
        text(in.path("precision")),
        in.path("contextTokens").intValue(),
        new Manifest.Source(
            text(source.path("repository")),
            text(source.path("revision")),
            source.path("files").valueStream().map(ManifestJson::file).toList()),
        map(in.path("files"), ManifestJson::file),
        map(in.path("settings"), ManifestJson::text),
        map(in.path("bands"), JsonNode::doubleValue),
        map(in.path("calibration"), ManifestJson::text));
  }

  /** Any other type reads as empty text, which then differs from the canonical form. */
  private static String text(JsonNode in) {
    return in.stringValue("");
  }

  private static ModelFile file(JsonNode in) {
    return new ModelFile(
        text(in.path("path")), text(in.path("sha256")), in.path("bytes").longValue());
  }

  private static <T> Map<String, T> map(JsonNode in, Function<JsonNode, T> value) {
    Map<String, T> out = new HashMap<>();
    in.properties().forEach(field -> out.put(field.getKey(), value.apply(field.getValue())));
    return out;
  }

  /** The ModelRegistry's {@code weightsHash}: the SHA-256 of the canonical bytes. */
  public static Bytes32 hash(Manifest manifest) {
    return Bytes32.of(Hashes.sha256(write(manifest)));
  }

  /** The ModelRegistry's {@code tokenizerHash}. */
  public static Bytes32 tokenizerHash(Manifest manifest) {
    return Bytes32.fromHex("0x" + manifest.file(Manifest.TOKENIZER).sha256());
  }

  /** The model's id in the ModelRegistry, whose profile is the manifest's precision. */
  public static Bytes32 id(Manifest manifest) {
    return Keccak.hash(
        "assay/model/v1".getBytes(StandardCharsets.US_ASCII),
        hash(manifest).toArray(),
        tokenizerHash(manifest).toArray(),
        manifest.precision().getBytes(StandardCharsets.UTF_8));
  }
}
