package network.assay.oracle.verify.replica;

/**
 * The probability that a provider's next result is right, given the tests that it has passed. The
 * estimate assumes that a provider gets no more work after one failed test.
 *
 * @param faulty the assumed share of cheating providers, from 0 to below 1
 * @param passed the number of canaries and audits passed, with none failed
 */
public record Credibility(double faulty, int passed) {
  public Credibility {
    if (!(faulty >= 0 && faulty < 1) || passed < 0) {
      throw new IllegalArgumentException(
          "expected a share from 0 to below 1 and tests ≥ 0, got " + faulty + " and " + passed);
    }
  }

  /**
   * Returns the probability that the next result is right. With f = faulty and k = passed, it is
   * max(1 − f, 1 − f / ((1 − f)·k·e)), or 1 − f if k = 0.
   */
  public double value() {
    double untested = 1 - faulty;
    return passed == 0
        ? untested
        : Math.max(untested, 1 - faulty / ((1 - faulty) * passed * Math.E));
  }
}
