package network.assay.coordinator.client.inference.internal;

import java.awt.image.BufferedImage;
import java.util.Set;

/** Scales and turns images without Java 2D, which needs a display's libraries on some machines. */
final class Pixels {
  private Pixels() {}

  /** Each pixel is the mean of those that it replaces. Transparent parts become white. */
  static BufferedImage scaled(BufferedImage image, int sideMax) {
    double factor = Math.max(1, (double) Math.max(image.getWidth(), image.getHeight()) / sideMax);
    int width = Math.max(1, (int) Math.round(image.getWidth() / factor));
    int height = Math.max(1, (int) Math.round(image.getHeight() / factor));
    BufferedImage small = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
    for (int y = 0; y < height; y++) {
      int top = y * image.getHeight() / height;
      int rows = (y + 1) * image.getHeight() / height - top;
      int[] band = image.getRGB(0, top, image.getWidth(), rows, null, 0, image.getWidth());
      for (int x = 0; x < width; x++) {
        small.setRGB(
            x,
            y,
            mean(
                band,
                image.getWidth(),
                x * image.getWidth() / width,
                (x + 1) * image.getWidth() / width));
      }
    }
    return small;
  }

  private static int mean(int[] band, int stride, int left, int right) {
    int colour = 0;
    for (int shift = 0; shift < 24; shift += 8) {
      int sum = 0;
      for (int row = 0; row < band.length; row += stride) {
        for (int x = left; x < right; x++) {
          int alpha = band[row + x] >>> 24;
          sum += ((band[row + x] >> shift) & 0xFF) * alpha / 0xFF + 0xFF - alpha;
        }
      }
      colour |= (sum / (band.length / stride * (right - left))) << shift;
    }
    return colour;
  }

  /** Applies one of Exif's eight orientations, because the new file has no such tag. */
  static BufferedImage upright(BufferedImage image, int orientation) {
    boolean transposes = orientation >= 5;
    boolean mirrorsX = Set.of(2, 3, 7, 8).contains(orientation);
    boolean mirrorsY = Set.of(3, 4, 6, 7).contains(orientation);
    int width = image.getWidth();
    int height = image.getHeight();
    BufferedImage turned =
        new BufferedImage(
            transposes ? height : width, transposes ? width : height, BufferedImage.TYPE_INT_RGB);
    for (int y = 0; y < height; y++) {
      for (int x = 0; x < width; x++) {
        turned.setRGB(
            transposes ? y : x,
            transposes ? x : y,
            image.getRGB(mirrorsX ? width - 1 - x : x, mirrorsY ? height - 1 - y : y));
      }
    }
    return turned;
  }
}
