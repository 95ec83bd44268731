package network.assay.oracle.models.checkpoint;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

  /** The entry of a manifest's calibration with the model's class in {@code config.json}. */
  public static final String ARCHITECTURE = "architecture";

  /**
   * By default, vLLM runs the later layers of this family on only the last 128 tokens of a prompt.
   * An audit evaluates all of them.
   */
  private static final Pattern DEEPSEEK_V41 = Pattern.compile("(?i)deepseek[_-]?v4\\.?1(?!\\d)");

  private ServeCommand() {}

  /** The flags that switch off vLLM's approximations for an architecture. */
  public static List<String> exactFlags(String architecture) {
    return DEEPSEEK_V41.matcher(architecture).find()
        ? List.of("--no-swa-bounded-replay")
        : List.of();
  }

  public static String forProvider(Manifest manifest) {
    return command(manifest, PROVIDER_FLAGS);
  }

  public static String forOracle(Manifest manifest) {
    return command(manifest, ORACLE_FLAGS);
  }

  private static String command(Manifest manifest, List<String> roleFlags) {
    // A listing of release 0.4.0 does not state its architecture.
    String architecture =
        manifest.calibration().getOrDefault(ARCHITECTURE, manifest.source().repository());
    List<String> flags =
        Stream.concat(roleFlags.stream(), exactFlags(architecture).stream()).toList();
    if (manifest.source().repository().isEmpty()) {
      return "vllm serve FOLDER %s, with the folder that \"assay models pull %s\" prints"
          .formatted(String.join(" ", flags), ManifestJson.id(manifest).hex());
    }
    return "vllm serve %s --revision %s %s"
        .formatted(
            manifest.source().repository(), manifest.source().revision(), String.join(" ", flags));
  }
}
