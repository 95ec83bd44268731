package network.assay.oracle.verify.replica;

import network.assay.contracts.protocol.ProtocolException;

/**
 * Parses untrusted PPM images (netpbm, ppm(5)), which simple renderers write. It supports the plain
 * (P3) and raw (P6) formats with channel values up to 255.
 */
final class Pixmap {
  private static final int COLOUR_MAX = 255;

  private final byte[] file;

  private int at = 2;

  private Pixmap(byte[] file) {
    this.file = file;
  }

  static Frame read(byte[] file) {
    Pixmap in = new Pixmap(file);
    boolean plain = file[1] == '3';
    int width = in.number(Frame.PIXELS_MAX);
    int height = in.number(Frame.PIXELS_MAX);
    int most = in.number(COLOUR_MAX);
    long pixels = (long) width * height;
    if (pixels > Frame.PIXELS_MAX) {
      throw new ProtocolException("TOO_LARGE", "at most " + Frame.PIXELS_MAX + " pixels", pixels);
    }
    if (pixels == 0 || most == 0 || file.length - in.at < (plain ? 6 : 3) * pixels) {
      throw new ProtocolException("NO_PICTURE", "three colours for each pixel", "fewer");
    }
    in.at += plain ? 0 : 1; // skip the separator before the raw pixel data
    float[] luma = new float[width * height];
    for (int i = 0; i < luma.length; i++) {
      luma[i] = Frame.luma(in.colour(plain, most), in.colour(plain, most), in.colour(plain, most));
    }
    return new Frame(width, height, luma);
  }

  private int colour(boolean plain, int most) {
    int value = plain ? number(most) : Math.min(next(), most);
    return value * COLOUR_MAX / most;
  }

  private int next() {
    if (at >= file.length) {
      throw new ProtocolException("NO_PICTURE", "more than " + at + " bytes", "the end");
    }
    return file[at++] & 0xff;
  }

  /** Reads the next decimal number, without consuming the white space after it. */
  private int number(int max) {
    int c = next();
    while (c == '#' || Character.isWhitespace(c)) {
      while (c == '#' && next() != '\n') {} // skip a comment line
      c = next();
    }
    int value = 0;
    while (c >= '0' && c <= '9' && value <= max) {
      value = 10 * value + c - '0';
      if (at == file.length || Character.isWhitespace(file[at])) {
        break;
      }
      c = next();
    }
    if (c < '0' || c > '9' || value > max) {
      throw new ProtocolException("NO_PICTURE", "a number of at most " + max, value);
    }
    return value;
  }
}
