package network.assay.oracle.verify.replica;

/**
 * How likely an operator's next answer is right, from the tests that he passed. One failed test
 * ends it: he gets no more work, which is what makes passed ones worth so much.
 *
 * @param faulty share of operators that is assumed to cheat, from 0 to below 1
 * @param passed canaries and audits, none failed
 */
public record Credibility(double faulty, int passed) {
  public Credibility {
    if (!(faulty >= 0 && faulty < 1) || passed < 0) {
      throw new IllegalArgumentException(
          "expected a share from 0 to below 1 and tests ≥ 0, got " + faulty + " and " + passed);
    }
  }

  /** 1 − f untested; after k tests 1 − f / ((1 − f)·k·e), where that is more. */
  public double value() {
    double untested = 1 - faulty;
    return passed == 0
        ? untested
        : Math.max(untested, 1 - faulty / ((1 - faulty) * passed * Math.E));
  }
}
