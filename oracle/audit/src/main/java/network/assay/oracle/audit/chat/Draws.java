package network.assay.oracle.audit.chat;

/** The random numbers of llama.cpp's sampler: MT19937, two words for each number in [0, 1). */
public final class Draws {
  private static final int WORDS = 624;
  private static final int SHIFT = 397;

  private final int[] state = new int[WORDS];
  private int next;

  private Draws(int seed) {
    state[0] = seed;
    for (int i = 1; i < WORDS; i++) {
      state[i] = 1812433253 * (state[i - 1] ^ (state[i - 1] >>> 30)) + i;
    }
  }

  public static double[] first(int count, int seed) {
    Draws generator = new Draws(seed);
    double[] draws = new double[count];
    for (int i = 0; i < count; i++) {
      double low = generator.word();
      draws[i] = Math.min(Math.nextDown(1.0), (low + generator.word() * 0x1p32) * 0x1p-64);
    }
    return draws;
  }

  /** The numbers below 2^31 that PyTorch's CPU generator draws: the second of each two words. */
  static long[] torchIntegers(int count, int seed) {
    Draws generator = new Draws(seed);
    long[] draws = new long[count];
    for (int i = 0; i < count; i++) {
      var _ = generator.word();
      draws[i] = (long) generator.word() & Integer.MAX_VALUE;
    }
    return draws;
  }

  private double word() {
    int joined = (state[next] & 0x80000000) | (state[(next + 1) % WORDS] & 0x7fffffff);
    int word = state[(next + SHIFT) % WORDS] ^ (joined >>> 1) ^ ((joined & 1) * 0x9908b0df);
    state[next] = word;
    next = (next + 1) % WORDS;
    word ^= word >>> 11;
    word ^= (word << 7) & 0x9d2c5680;
    word ^= (word << 15) & 0xefc60000;
    return (double) Integer.toUnsignedLong(word ^ (word >>> 18));
  }
}
