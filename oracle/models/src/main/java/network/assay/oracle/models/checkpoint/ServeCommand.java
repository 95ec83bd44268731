package network.assay.oracle.models.checkpoint;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.vllm.EngineCapacity;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The commands that start stock vLLM for a listed checkpoint. Errors and {@code init} print them.
 */
public final class ServeCommand {
  /** The workers of vLLM open further ports, which {@code --host} does not cover. */
  public static final Map<String, String> LOOPBACK =
      Map.of("VLLM_HOST_IP", "127.0.0.1", "GLOO_SOCKET_IFNAME", "lo", "NCCL_SOCKET_IFNAME", "lo");

  /**
   * By default, vLLM listens on all interfaces without a key, and does not start unless the model's
   * whole context fits the GPU.
   */
  private static final List<String> COMMON_FLAGS =
      List.of("--host", "127.0.0.1", "--max-model-len", "auto");

  /**
   * With linear attention, vLLM needs a block of cache for each sequence. It does not start if its
   * default of 256 does not fit.
   */
  private static final String BATCH_FLAG = "--max-num-seqs";

  private static final List<String> PROVIDER_FLAGS =
      List.of(BATCH_FLAG, Integer.toString(EngineCapacity.SLOTS_MAX), "--enable-scale-out");

  /** Penalties change logits by their sign and size, which log probabilities do not keep. */
  public static final List<String> ORACLE_FLAGS =
      List.of(
          BATCH_FLAG,
          "32",
          "--enable-scale-out",
          "--max-logprobs",
          "64",
          "--logprobs-mode",
          "raw_logits");

  /** The entry of a manifest's calibration with the model's class in {@code config.json}. */
  public static final String ARCHITECTURE = "architecture";

  /**
   * By default, vLLM runs the later layers of this family on only the last 128 tokens of a prompt.
   * An audit evaluates all of them.
   */
  private static final Pattern DEEPSEEK_V41 = Pattern.compile("(?i)deepseek[_-]?v4\\.?1(?!\\d)");

  private static final Pattern DEEPSEEK_V4 = Pattern.compile("(?i)deepseek[_-]?v4");

  private ServeCommand() {}

  /** The flags that switch off vLLM's approximations for an architecture. */
  public static List<String> exactFlags(String architecture) {
    return DEEPSEEK_V41.matcher(architecture).find()
        ? List.of("--no-swa-bounded-replay")
        : List.of();
  }

  /**
   * DeepGEMM rounds FP8 weights again, to scales that are powers of two, and on Blackwell it has no
   * other format. DeepSeek V4 is published with such scales.
   */
  public static Map<String, String> exactVariables(String architecture, String precision) {
    boolean mayBeFp8 = precision.matches("fp8|compressed_tensors");
    return mayBeFp8 && !DEEPSEEK_V4.matcher(architecture).find()
        ? Map.of("VLLM_USE_DEEP_GEMM", "0")
        : Map.of();
  }

  /** Empty for a model that is sold sealed only, because no oracle compares its logits. */
  public static Map<String, String> exactVariables(Manifest manifest) {
    return manifest.modelKind().isSealedOnly()
        ? Map.of()
        : exactVariables(architectureOf(manifest), manifest.precision());
  }

  /** A listing of release 0.4.0 does not state its architecture. */
  private static String architectureOf(Manifest manifest) {
    return manifest.calibration().getOrDefault(ARCHITECTURE, manifest.source().repository());
  }

  public static String forProvider(Manifest manifest) {
    return command(manifest, PROVIDER_FLAGS);
  }

  /** For a checkpoint that is in this folder. */
  public static String forProvider(Manifest manifest, Path folder) {
    return command(manifest, "'" + folder.toString().replace("'", "'\\''") + "'", PROVIDER_FLAGS);
  }

  /**
   * The words with which an agent in a TEE starts vLLM. The provider chooses none of them.
   *
   * @param folder has the checked files of the model
   */
  public static List<String> inTee(String program, Manifest manifest, Path folder, int gpus) {
    return Stream.of(
            List.of(program, "serve", folder.toString(), "--served-model-name", "model"),
            List.of("--load-format", "safetensors", "--allowed-media-domains", "none.invalid"),
            manifest.modelKind().readsImages()
                ? List.<String>of()
                : List.of("--language-model-only"),
            COMMON_FLAGS,
            PROVIDER_FLAGS,
            gpus > 1 ? splitFlags(folder, gpus) : List.<String>of(),
            manifest.modelKind().isSealedOnly()
                ? flagsOf(SealedServing.of(manifest))
                : exactFlags(architectureOf(manifest)))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Drafts come only from the checkpoint's own head. vLLM's other methods need a second model, or
   * copy text from other consumers' answers.
   */
  private static List<String> flagsOf(SealedServing serving) {
    List<String> flags = new ArrayList<>();
    if (serving.hasFp8Cache()) {
      flags.addAll(List.of("--kv-cache-dtype", "fp8"));
    }
    if (serving.draftTokens() > 0) {
      flags.add("--speculative-config");
      flags.add("{\"method\":\"mtp\",\"num_speculative_tokens\":" + serving.draftTokens() + "}");
    }
    return flags;
  }

  /**
   * vLLM splits a model only by a divisor of its attention heads that also divides its key-value
   * heads, or is a multiple of them. Its own all-reduce is switched off, as in most production
   * files that NEAR AI publishes for confidential boards.
   */
  private static List<String> splitFlags(Path folder, int gpus) {
    JsonNode config = JsonMapper.shared().readTree(folder.resolve("config.json"));
    JsonNode text = config.has("text_config") ? config.path("text_config") : config;
    int heads = text.path("num_attention_heads").intValue(gpus);
    int keyHeads = Math.max(1, text.path("num_key_value_heads").intValue(heads));
    int size =
        IntStream.rangeClosed(1, gpus)
            .filter(count -> gpus % count == 0 && heads % count == 0)
            .filter(count -> (keyHeads % count == 0 || count % keyHeads == 0))
            .max()
            .orElseThrow();
    return size == 1
        ? List.of()
        : List.of("--tensor-parallel-size", Integer.toString(size), "--disable-custom-all-reduce");
  }

  public static String forOracle(Manifest manifest) {
    return command(manifest, ORACLE_FLAGS);
  }

  private static String command(Manifest manifest, List<String> roleFlags) {
    Manifest.Source source = manifest.source();
    if (source.repository().isEmpty()) {
      return "%s, with the folder that \"assay models pull %s\" prints"
          .formatted(command(manifest, "FOLDER", roleFlags), ManifestJson.id(manifest).hex());
    }
    return command(manifest, source.repository() + " --revision " + source.revision(), roleFlags);
  }

  private static String command(Manifest manifest, String model, List<String> roleFlags) {
    List<String> variables =
        Stream.of(LOOPBACK, exactVariables(manifest))
            .flatMap(each -> each.entrySet().stream())
            .map(each -> each.getKey() + "=" + each.getValue())
            .sorted()
            .toList();
    return Stream.of(
            variables,
            List.of("vllm", "serve", model),
            COMMON_FLAGS,
            roleFlags,
            exactFlags(architectureOf(manifest)))
        .flatMap(List::stream)
        .collect(Collectors.joining(" "));
  }
}
