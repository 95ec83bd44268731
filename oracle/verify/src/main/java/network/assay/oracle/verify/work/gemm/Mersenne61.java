package network.assay.oracle.verify.work.gemm;

/** Arithmetic modulo the prime P = 2^61 − 1. Field elements are longs from 0 to P − 1. */
final class Mersenne61 {
  static final long P = (1L << 61) - 1;

  private Mersenne61() {}

  static long reduce(long bits) {
    long folded = fold(bits);
    return folded >= P ? folded - P : folded;
  }

  /** Partly reduces a value modulo P, to at most P + 7, so that more additions do not overflow. */
  static long fold(long bits) {
    return (bits & P) + (bits >>> 61);
  }

  static long add(long a, long b) {
    return reduce(a + b);
  }

  static long subtract(long a, long b) {
    return a >= b ? a - b : a - b + P;
  }

  static long times(long a, long b) {
    long high = Math.multiplyHigh(a, b);
    long low = a * b;
    return reduce((low & P) + (high << 3 | low >>> 61));
  }

  static long times(int signed, long element) {
    long product = times(Math.abs((long) signed), element);
    return signed < 0 && product != 0 ? P - product : product;
  }
}
