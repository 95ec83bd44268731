package network.assay.oracle.verify.replica;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.stream.MemoryCacheImageInputStream;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A rendered image reduced to its luma (ITU-R BT.601).
 *
 * @param luma width × height brightness values from 0 to 255, row by row
 */
@SuppressWarnings("ArrayRecordComponent") // frames are never compared with equals
public record Frame(int width, int height, float[] luma) {
  /** The pixel limit (4K), so that a small malicious file cannot exhaust an oracle's memory. */
  public static final int PIXELS_MAX = 3_840 * 2_160;

  public Frame {
    if (width < 1 || height < 1 || luma.length != width * height) {
      throw new IllegalArgumentException(
          "expected width × height values, got " + width + " × " + height + " and " + luma.length);
    }
  }

  public long pixels() {
    return luma.length;
  }

  /** Decodes an untrusted PNG or PPM file. Returns empty if it is invalid or too large. */
  public static Optional<Frame> of(byte[] file) {
    try {
      boolean pixmap = file.length > 2 && file[0] == 'P' && (file[1] == '3' || file[1] == '6');
      return Optional.of(pixmap ? Pixmap.read(file) : png(file));
    } catch (ProtocolException none) {
      return Optional.empty();
    }
  }

  /** Returns the luma of a colour whose channels range from 0 to 255. */
  static float luma(int red, int green, int blue) {
    return 0.299f * red + 0.587f * green + 0.114f * blue;
  }

  /** Decodes an untrusted PNG file. Its dimensions are checked before any pixel is decoded. */
  public static Frame png(byte[] png) {
    Iterator<ImageReader> readers = ImageIO.getImageReadersByFormatName("png");
    ImageReader reader = readers.next();
    try (MemoryCacheImageInputStream in =
        new MemoryCacheImageInputStream(new ByteArrayInputStream(png))) {
      reader.setInput(in, true, true);
      long pixels = (long) reader.getWidth(0) * reader.getHeight(0);
      if (pixels > PIXELS_MAX) {
        throw new ProtocolException("TOO_LARGE", "at most " + PIXELS_MAX + " pixels", pixels);
      }
      return of(reader.read(0));
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new ProtocolException("NO_PICTURE", "a PNG", String.valueOf(e.getMessage()));
    } finally {
      reader.dispose();
    }
  }

  private static Frame of(BufferedImage image) {
    int width = image.getWidth();
    int height = image.getHeight();
    float[] luma = new float[width * height];
    int[] row = new int[width];
    for (int y = 0; y < height; y++) {
      int[] _ = image.getRGB(0, y, width, 1, row, 0, width);
      for (int x = 0; x < width; x++) {
        luma[y * width + x] = luma(row[x] >> 16 & 255, row[x] >> 8 & 255, row[x] & 255);
      }
    }
    return new Frame(width, height, luma);
  }
}
