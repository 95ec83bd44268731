package network.assay.contracts.protocol.answers;

/**
 * How the oracles answer a question, which follows from the router that it was sent to.
 *
 * @param isSecondRouter whether choices are read in several orders, and a cut text says so
 * @param minLead in thousandths of a logit: a value that leads the next one by no more is undecided
 */
public record AnswerRule(boolean isSecondRouter, int minLead) {
  public static final AnswerRule FIRST_ROUTER = new AnswerRule(false, 0);
  public static final int LEAD_PER_LOGIT = 1_000;
  public static final int LEAD_MAX = 10 * LEAD_PER_LOGIT;

  public AnswerRule {
    if (!isSecondRouter && minLead != 0) {
      throw new IllegalArgumentException("Only the second router takes a minimum lead.");
    }
  }

  public static AnswerRule secondRouter(int minLead) {
    return new AnswerRule(true, minLead);
  }

  public double minLeadLogits() {
    return (double) minLead / LEAD_PER_LOGIT;
  }
}
