package network.assay.oracle.models.listing;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import network.assay.oracle.models.safetensors.SafeTensors;

/**
 * Gives a checkpoint's matrices the values of a cheaper format, and stores them in their own. Any
 * engine can then run the copy, whether or not it has kernels for that format.
 */
public enum Rounding implements WeightEdit {
  /** Sixteen levels for each group of 32 weights, as in llama.cpp's Q4_0. */
  FOUR_BIT {
    @Override
    void roundRow(float[] row) {
      toIntegers(row, 8);
    }
  },

  /** The same for only the routed experts, as in many published copies of large mixtures. */
  FOUR_BIT_EXPERTS {
    @Override
    void roundRow(float[] row) {
      FOUR_BIT.roundRow(row);
    }

    @Override
    public boolean appliesTo(SafeTensors tensors, String name) {
      return EXPERTS.matcher(name).find() && super.appliesTo(tensors, name);
    }
  },

  /** Sixty-four levels for each such group. */
  SIX_BIT {
    @Override
    void roundRow(float[] row) {
      toIntegers(row, 32);
    }
  },

  /** E4M3 with one scale for each row. */
  FP8 {
    @Override
    void roundRow(float[] row) {
      float scale = Math.abs(largest(row, 0, row.length)) / E4M3_MAX;
      for (int i = 0; scale != 0 && i < row.length; i++) {
        row[i] = scale * fromE4m3(toE4m3(row[i] / scale));
      }
    }
  };

  private static final int GROUP = 32;
  private static final float E4M3_MAX = 448;
  private static final Map<String, Integer> WIDTHS =
      Map.of("F32", 4, "F16", 2, "BF16", 2, "F8_E4M3", 1);

  /**
   * Quantisers leave these alone, so a control that rounded them would lie further away than a real
   * cheat.
   */
  private static final Pattern KEPT =
      Pattern.compile(
          "embed|lm_head|wte|router|\\.gate\\.weight|scale|bias|vision|visual|connector|projector"
              // DeepSeek V4's output matrix, hyper-connections and position biases.
              + "|^head\\.|(^|\\.)hc_|\\.ape$");

  private static final Pattern EXPERTS =
      Pattern.compile("\\.experts\\.|moe\\.\\w+_(linear|proj)\\.");

  abstract void roundRow(float[] row);

  private static void toIntegers(float[] row, int magnitude) {
    for (int start = 0; start < row.length; start += GROUP) {
      float step = largest(row, start, start + GROUP) / -magnitude;
      for (int i = start; step != 0 && i < start + GROUP; i++) {
        row[i] = step * Math.clamp(Math.round(row[i] / step), -magnitude, magnitude - 1);
      }
    }
  }

  static boolean isKept(String tensor) {
    return KEPT.matcher(tensor).find();
  }

  @Override
  public boolean appliesTo(SafeTensors tensors, String name) {
    long[] shape = tensors.shape(name);
    return shape.length >= 2
        && shape[shape.length - 1] % GROUP == 0
        && WIDTHS.containsKey(tensors.dtype(name))
        && !isKept(name);
  }

  @Override
  public void apply(SafeTensors tensors, String name) {
    long[] shape = tensors.shape(name);
    round(tensors.raw(name), tensors.dtype(name), Math.toIntExact(shape[shape.length - 1]));
  }

  private void round(MemorySegment tensor, String type, int columns) {
    int width = Objects.requireNonNull(WIDTHS.get(type));
    float[] row = new float[columns];
    for (long offset = 0;
        columns > 0 && offset < tensor.byteSize();
        offset += (long) columns * width) {
      ByteBuffer bytes =
          tensor
              .asSlice(offset, (long) columns * width)
              .asByteBuffer()
              .order(ByteOrder.LITTLE_ENDIAN);
      for (int i = 0; i < columns; i++) {
        row[i] = read(bytes, width, type.charAt(0) == 'B');
      }
      roundRow(row);
      bytes.rewind();
      for (float value : row) {
        write(bytes, width, type.charAt(0) == 'B', value);
      }
    }
  }

  private static float read(ByteBuffer in, int width, boolean isBfloat) {
    return switch (width) {
      case 1 -> fromE4m3(in.get());
      case 2 ->
          isBfloat
              ? Float.intBitsToFloat(in.getShort() << 16)
              : Float.float16ToFloat(in.getShort());
      default -> in.getFloat();
    };
  }

  private static void write(ByteBuffer out, int width, boolean isBfloat, float value) {
    switch (width) {
      case 1 -> out.put(toE4m3(value));
      case 2 ->
          out.putShort(
              isBfloat
                  ? (short) ((Float.floatToIntBits(value) + 0x8000) >> 16)
                  : Float.floatToFloat16(value));
      default -> out.putFloat(value);
    }
  }

  /** The value with the largest magnitude, with its sign. */
  private static float largest(float[] row, int start, int end) {
    float largest = 0;
    for (int i = start; i < end; i++) {
      largest = Math.abs(row[i]) > Math.abs(largest) ? row[i] : largest;
    }
    return largest;
  }

  private static float fromE4m3(byte bits) {
    int exponent = (bits >> 3) & 15;
    float magnitude =
        Math.scalb((float) ((bits & 7) + (exponent == 0 ? 0 : 8)), Math.max(1, exponent) - 10);
    return bits < 0 ? -magnitude : magnitude;
  }

  private static byte toE4m3(float value) {
    float magnitude = Math.min(Math.abs(value), E4M3_MAX);
    int exponent = Math.max(-6, Math.getExponent(magnitude));
    // A mantissa that rounds up to 16 carries into the exponent.
    int bits = ((exponent + 6) << 3) + Math.round(Math.scalb(magnitude, 3 - exponent));
    return (byte) (value < 0 ? bits | 0x80 : bits);
  }
}
