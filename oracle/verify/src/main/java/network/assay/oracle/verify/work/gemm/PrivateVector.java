package network.assay.oracle.verify.work.gemm;

import java.util.random.RandomGenerator;

/**
 * An oracle's secret random vector r modulo 2^61 − 1, for checking one matrix product. It is never
 * revealed, because a provider that knew r before committing could cheat undetected.
 */
final class PrivateVector {
  private final long[] elements;

  private PrivateVector(long[] elements) {
    this.elements = elements;
  }

  /**
   * Draws n uniformly random field elements.
   *
   * @param random must be cryptographically secure, except in tests
   */
  static PrivateVector draw(int n, RandomGenerator random) {
    long[] elements = new long[n];
    for (int i = 0; i < n; i++) {
      do {
        elements[i] = random.nextLong() >>> 3;
      } while (elements[i] == Mersenne61.P);
    }
    return new PrivateVector(elements);
  }

  int size() {
    return elements.length;
  }

  long at(int i) {
    return elements[i];
  }

  long times(int[] entries) {
    long sum = 0;
    for (int j = 0; j < elements.length; j++) {
      sum = Mersenne61.add(sum, Mersenne61.times(entries[j], elements[j]));
    }
    return sum;
  }
}
