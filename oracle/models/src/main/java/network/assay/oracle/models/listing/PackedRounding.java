package network.assay.oracle.models.listing;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.safetensors.SafeTensors;
import tools.jackson.databind.JsonNode;

/**
 * Rounds matrices that are stored as integer codes to fewer levels. Each code is rounded alone, so
 * the order in which a format packs them does not matter. Scales and zero points stay.
 */
enum PackedRounding implements WeightEdit {
  UINT4,
  UINT8,
  INT8,
  FP4;

  private static final Set<String> TYPES = Set.of("I32", "I8", "U8");
  private static final Pattern MATRIX = Pattern.compile("\\.(qweight|weight_packed|weight)$");
  private static final int FP4_SIGN = 8;

  /** Methods whose matrices are floating-point tensors, or codes of these four kinds. */
  private static final Pattern SUPPORTED =
      Pattern.compile(
          "(?i)awq|gptq|auto.round|fp8|mxfp4|modelopt|compressed.tensors|quark|experts_int8");

  /** Of E2M1's magnitudes, 0, 0.5, 1.5, 3 and 6 remain. */
  private static final List<Integer> FP4_MAGNITUDES = List.of(0, 1, 3, 3, 3, 5, 5, 7);

  /** Empty if the matrices are taken to be floating-point tensors. Refuses other widths. */
  static Optional<PackedRounding> of(JsonNode quantization) {
    String method = quantization.path("quant_method").asString("");
    String format = quantization.path("format").asString("");
    if (!method.isEmpty() && !SUPPORTED.matcher(method).find()) {
      throw new ModelException(
          "This checkpoint cannot be listed: calibration cannot round the weights of %s. Choose the model in BF16, FP8, AWQ or GPTQ."
              .formatted(method));
    }
    if (method.matches("(?i).*(awq|gptq|auto.round).*") || format.equals("pack-quantized")) {
      return Optional.of(ofWidth(quantization));
    }
    if (format.equals("int-quantized") && widths(quantization).equals(List.of(8))) {
      return Optional.of(INT8);
    }
    JsonNode modelOpt =
        quantization.has("quantization") ? quantization.path("quantization") : quantization;
    return format.endsWith("fp4-pack-quantized")
            || modelOpt.path("quant_algo").asString("").contains("FP4")
        ? Optional.of(FP4)
        : Optional.empty();
  }

  /** Rounding both halves of a byte would damage an 8-bit layer, and so widen the band. */
  private static PackedRounding ofWidth(JsonNode quantization) {
    List<Integer> widths = widths(quantization);
    if (!widths.equals(List.of(4)) && !widths.equals(List.of(8))) {
      throw new ModelException(
          "This checkpoint cannot be listed: its packed weights have %s bits. Calibration needs all of them in 4 bits, or all in 8. Choose another quantisation of the model."
              .formatted(widths));
    }
    return widths.contains(4) ? UINT4 : UINT8;
  }

  /** Layers that are left in 16 bits are not packed. */
  private static List<Integer> widths(JsonNode quantization) {
    return Stream.concat(
            Stream.of("bits", "w_bit").flatMap(key -> quantization.findValues(key).stream()),
            quantization.findValues("weights").stream().map(group -> group.path("num_bits")))
        .map(bits -> bits.intValue(0))
        .filter(bits -> bits > 0 && bits < 16)
        .distinct()
        .sorted()
        .toList();
  }

  int remainingBits() {
    return this == UINT4 || this == FP4 ? 3 : 4;
  }

  @Override
  public boolean appliesTo(SafeTensors tensors, String name) {
    return TYPES.contains(tensors.dtype(name))
        && MATRIX.matcher(name).find()
        && !Rounding.isKept(name);
  }

  @Override
  public void apply(SafeTensors tensors, String name) {
    byte[] table = new byte[256];
    for (int stored = 0; stored < table.length; stored++) {
      table[stored] = (byte) round(stored);
    }
    MemorySegment bytes = tensors.raw(name);
    for (long at = 0; at < bytes.byteSize(); at++) {
      int stored = Byte.toUnsignedInt(bytes.get(ValueLayout.JAVA_BYTE, at));
      bytes.set(ValueLayout.JAVA_BYTE, at, table[stored]);
    }
  }

  private int round(int stored) {
    int high = stored >> 4;
    int low = stored & 15;
    return switch (this) {
      case UINT4 -> (toMultiple(high, 2, 14) << 4) | toMultiple(low, 2, 14);
      case UINT8 -> toMultiple(stored, 16, 240);
      case INT8 -> toMultiple((byte) stored, 16, 112);
      case FP4 -> (roundFp4(high) << 4) | roundFp4(low);
    };
  }

  /**
   * Ties go up and down in turn. Clearing low bits would shift all weights one way, and put the
   * control further away than a real cheat.
   */
  private static int toMultiple(int code, int step, int largest) {
    return Math.min(largest, step * (int) Math.rint((double) code / step));
  }

  private static int roundFp4(int code) {
    return (code & FP4_SIGN) | FP4_MAGNITUDES.get(code & ~FP4_SIGN);
  }
}
