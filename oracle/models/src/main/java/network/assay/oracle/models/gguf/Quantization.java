package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.LlamaInstallation;

/** llama.cpp's quantisation types, and its program llama-quantize. */
final class Quantization {
  static final String DEFAULT = "Q8_0";

  /** By {@code general.file_type}. */
  private static final List<String> FILE_TYPES =
      List.of(
          ("F32 F16 Q4_0 Q4_1 - - - Q8_0 Q5_0 Q5_1 Q2_K Q3_K_S Q3_K_M Q3_K_L Q4_K_S Q4_K_M Q5_K_S Q5_K_M"
                  + " Q6_K IQ2_XXS IQ2_XS Q2_K_S IQ3_XS IQ3_XXS IQ1_S IQ4_NL IQ3_S IQ3_M IQ2_S IQ2_M IQ4_XS IQ1_M"
                  + " BF16 - - - TQ1_0 TQ2_0 MXFP4_MOE")
              .split(" ", -1));

  /** The types that llama-quantize produces without an importance matrix. */
  private static final List<String> TARGETS =
      List.of(
          "F32 F16 BF16 Q8_0 Q6_K Q5_K_M Q5_K_S Q5_1 Q5_0 Q4_K_M Q4_K_S Q4_1 Q4_0 Q3_K_L Q3_K_M Q3_K_S Q2_K"
              .split(" ", -1));

  private static final Duration TIMEOUT = Duration.ofHours(6);

  private Quantization() {}

  /** The name of a type to convert to, in upper case. */
  static String target(String type) {
    String name = type.toUpperCase(Locale.ROOT);
    if (!TARGETS.contains(name)) {
      throw new ModelException(
          "The quantisation \"%s\" is not supported. Choose one of %s."
              .formatted(type, String.join(", ", TARGETS)));
    }
    return name;
  }

  static String of(GgufMetadata metadata) {
    return metadata
        .integer("general.file_type")
        .filter(type -> type >= 0 && type < FILE_TYPES.size())
        .map(FILE_TYPES::get)
        .filter(name -> !name.equals("-"))
        .orElseThrow(
            () -> new ModelException("The GGUF file does not state a known quantisation type."));
  }

  static GgufMetadata declare(GgufMetadata metadata, String type) {
    return metadata.putInteger("general.file_type", FILE_TYPES.indexOf(type));
  }

  static void run(Path in, Path out, String type) throws IOException {
    List<String> command =
        List.of(
            LlamaInstallation.require().quantize().toString(),
            "--allow-requantize",
            in.toAbsolutePath().toString(),
            out.toAbsolutePath().toString(),
            target(type));
    Path log = Files.createTempFile("llama-quantize", ".log");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      if (!succeeds(process)) {
        Files.deleteIfExists(out);
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        throw new ModelException(
            "llama-quantize could not convert the model to "
                + type
                + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 3), lines.size())));
      }
    } finally {
      Files.delete(log);
    }
  }

  private static boolean succeeds(Process process) {
    try {
      return process.waitFor(TIMEOUT) && process.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ModelException("The quantisation was interrupted.", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
