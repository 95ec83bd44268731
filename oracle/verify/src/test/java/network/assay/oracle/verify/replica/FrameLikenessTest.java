package network.assay.oracle.verify.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;

/** Two renderers of one scene, and what a lazy one delivers in its place. */
class FrameLikenessTest {
  private static final int WIDTH = 320;
  private static final int HEIGHT = 180;
  private static final FrameLikeness TOLERANCE = new FrameLikeness(930, 600);

  /** Balls over a chequered floor; noise as of a path tracer. */
  private static BufferedImage scene(long seed, int noise, boolean withLamp) {
    SplittableRandom random = new SplittableRandom(seed);
    BufferedImage image = new BufferedImage(WIDTH, HEIGHT, BufferedImage.TYPE_INT_RGB);
    for (int y = 0; y < HEIGHT; y++) {
      for (int x = 0; x < WIDTH; x++) {
        int shade = (x / 16 + y / 16) % 2 == 0 ? 70 : 170;
        shade = ball(x - 90, y - 90, 60, shade);
        shade = ball(x - 230, y - 70, 45, shade);
        if (withLamp && x > 290 && x < 312 && y > 8 && y < 30) {
          shade = 12;
        }
        shade += (x + y) % 2 == 0 ? 25 : -25; // a fine weave: what a smaller picture loses
        int value = Math.clamp(shade + random.nextInt(-noise, noise + 1), 0, 255);
        image.setRGB(x, y, value << 16 | value << 8 | value);
      }
    }
    return image;
  }

  private static int ball(int x, int y, int radius, int behind) {
    int left = radius * radius - x * x - y * y;
    return left < 0 ? behind : (int) (30 + 220 * Math.sqrt(left) / radius);
  }

  private static Frame frame(BufferedImage image) throws IOException {
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    assertThat(ImageIO.write(image, "png", png)).isTrue();
    return Frame.png(png.toByteArray());
  }

  private static Frame changed(Frame frame, IntUnaryOperator from) {
    float[] luma = new float[frame.luma().length];
    for (int i = 0; i < luma.length; i++) {
      luma[i] = frame.luma()[from.applyAsInt(i)];
    }
    return new Frame(frame.width(), frame.height(), luma);
  }

  @Test
  void imagesSmallerThanAWindowAreNotAlike() {
    Frame tiny = new Frame(4, 4, new float[16]);

    assertThat(TOLERANCE.test(tiny, tiny)).isFalse();
  }

  @Test
  void whatTwoCardsRenderIsAlike() throws IOException {
    Frame one = frame(scene(1, 3, true));
    Frame other = frame(scene(2, 3, true));
    assertThat(TOLERANCE.test(one, other)).as("%s", FrameLikeness.similarity(one, other)).isTrue();
    assertThat(FrameLikeness.similarity(one, one).worst()).isCloseTo(1, within(1e-9));
  }

  @Test
  void lessWorkIsNotAlike() throws IOException {
    Frame honest = frame(scene(1, 3, true));
    Frame noisy = frame(scene(2, 40, true)); // a hundredth of the samples
    Frame noLamp = frame(scene(2, 3, false)); // an object left out, in a corner
    Frame halfSize = changed(honest, i -> i / WIDTH / 4 * 4 * WIDTH + i % WIDTH / 4 * 4);
    Frame another = changed(honest, i -> i / WIDTH * WIDTH + (i % WIDTH + 8) % WIDTH);
    Frame grey = new Frame(WIDTH, HEIGHT, new float[WIDTH * HEIGHT]);
    for (Frame lazy : new Frame[] {noisy, noLamp, halfSize, another, grey}) {
      assertThat(TOLERANCE.test(honest, lazy))
          .as("%s", FrameLikeness.similarity(honest, lazy))
          .isFalse();
    }
    assertThat(FrameLikeness.similarity(honest, noLamp).mean())
        .as("the mean alone would not see it")
        .isGreaterThan(0.93);
    assertThat(TOLERANCE.test(honest, new Frame(8, 8, new float[64]))).isFalse();
  }

  @Test
  void hostilePicturesAreRefused() throws IOException {
    assertThatThrownBy(() -> Frame.png(new byte[] {1, 2, 3})).hasMessageContaining("NO_PICTURE");
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    assertThat(ImageIO.write(scene(1, 3, true), "png", png)).isTrue();
    byte[] huge = png.toByteArray();
    huge[16] = 0x0f; // the width's first byte: 251,658,560 pixels across
    assertThatThrownBy(() -> Frame.png(huge)).hasMessageContaining("TOO_LARGE");
  }
}
