package network.assay.coordinator.client.inference.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * Reads how a camera was held. A phone stores a portrait photo on its side, and says so only in
 * this tag.
 */
final class Exif {
  private static final int UPRIGHT = 1;
  private static final int ORIENTATION_TAG = 0x112;
  private static final int ENTRY_BYTES = 12;
  private static final int SEARCHED_BYTES = 1 << 17;
  private static final String START = "Exif\0\0";

  private Exif() {}

  /** From 1 to 8. */
  static int orientation(byte[] jpeg) {
    int start =
        new String(jpeg, 0, Math.min(jpeg.length, SEARCHED_BYTES), StandardCharsets.ISO_8859_1)
            .indexOf(START);
    try {
      return start < 0
          ? UPRIGHT
          : inTiff(ByteBuffer.wrap(jpeg).position(start + START.length()).slice());
    } catch (IndexOutOfBoundsException _) {
      return UPRIGHT;
    }
  }

  private static int inTiff(ByteBuffer tiff) {
    tiff.order(tiff.get(0) == 'I' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    int directory = tiff.getInt(4);
    return IntStream.range(0, tiff.getChar(directory))
        .map(index -> directory + 2 + index * ENTRY_BYTES)
        .filter(entry -> tiff.getChar(entry) == ORIENTATION_TAG)
        .map(entry -> tiff.getChar(entry + 8))
        .filter(value -> value >= 1 && value <= 8)
        .findFirst()
        .orElse(UPRIGHT);
  }
}
