package network.assay.oracle.inference.answers;

import java.util.Set;

/** Why an oracle refuses a proposed answer, besides the reasons of an audit. */
public final class AnswerRefusals {
  public static final String WRONG_ANSWER = "WRONG_ANSWER";
  public static final String INCOMPLETE_ANSWER = "INCOMPLETE_ANSWER";
  public static final String TOO_MANY_PROPOSALS = "TOO_MANY_PROPOSALS";
  public static final String QUESTION_EXPIRED = "QUESTION_EXPIRED";
  public static final String NOT_JUDGED = "NOT_JUDGED";

  private static final Set<String> OF_THE_ORACLE =
      Set.of(TOO_MANY_PROPOSALS, QUESTION_EXPIRED, NOT_JUDGED);

  private AnswerRefusals() {}

  /** Whether the answer itself was at fault, so that another device's could be accepted. */
  public static boolean blamesDevice(String reason) {
    return !reason.isEmpty() && !OF_THE_ORACLE.contains(reason);
  }
}
