package network.assay.oracle.models.checkpoint;

import java.util.List;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;

/**
 * The commands that start stock vLLM for a listed checkpoint. Errors and {@code init} print them.
 */
public final class ServeCommand {
  public static final List<String> PROVIDER_FLAGS = List.of("--enable-scale-out");

  /** Penalties change logits by their sign and size, which log probabilities do not keep. */
  public static final List<String> ORACLE_FLAGS =
      List.of("--enable-scale-out", "--max-logprobs", "64", "--logprobs-mode", "raw_logits");

  private ServeCommand() {}

  public static String forProvider(Manifest manifest) {
    return command(manifest, PROVIDER_FLAGS);
  }

  public static String forOracle(Manifest manifest) {
    return command(manifest, ORACLE_FLAGS);
  }

  private static String command(Manifest manifest, List<String> flags) {
    if (manifest.source().repository().isEmpty()) {
      return "vllm serve FOLDER %s, with the folder that \"assay models pull %s\" prints"
          .formatted(String.join(" ", flags), ManifestJson.id(manifest).hex());
    }
    return "vllm serve %s --revision %s %s"
        .formatted(
            manifest.source().repository(), manifest.source().revision(), String.join(" ", flags));
  }
}
