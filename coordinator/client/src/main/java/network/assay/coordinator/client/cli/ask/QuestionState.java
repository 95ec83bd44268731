package network.assay.coordinator.client.cli.ask;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.service.Amounts;

/**
 * A question on chain, and how far it has come.
 *
 * @param transaction the one that asked it
 * @param delivered empty while it is open, and after a refund
 */
record QuestionState(
    AnswerCalls.Asked asked,
    String transaction,
    ModelAnswer.Status status,
    Optional<AnswerCalls.Delivered> delivered) {
  static QuestionState ended(
      AnswerCalls.Asked asked, String transaction, Optional<AnswerCalls.Delivered> delivered) {
    ModelAnswer.Status status =
        delivered.map(each -> each.answer().status()).orElse(ModelAnswer.Status.REFUNDED);
    return new QuestionState(asked, transaction, status, delivered);
  }

  private BigInteger cost() {
    return status == ModelAnswer.Status.REFUNDED ? BigInteger.ZERO : asked.fee();
  }

  private boolean isSecondRouter() {
    return asked.question().rule().isSecondRouter();
  }

  /** The choice, the integer or the text. */
  private Optional<Object> value() {
    return delivered
        .map(AnswerCalls.Delivered::answer)
        .filter(answer -> answer.status() != ModelAnswer.Status.UNDECIDED)
        .map(answer ->
            asked.question().kind() == ModelQuestion.Kind.TEXT
                ? answer.text()
                : Shown.value(asked.question(), answer.number()));
  }

  Map<String, Object> json() {
    boolean isCut = status == ModelAnswer.Status.CUT;
    // Scripts of release 0.4.0 know every text as "steerable".
    ModelAnswer.Status named = isCut ? ModelAnswer.Status.STEERABLE : status;
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", asked.id().hex());
    fields.put("status", named.name().toLowerCase(Locale.ROOT));
    value().ifPresent(value -> fields.put("answer", value));
    if (named == ModelAnswer.Status.STEERABLE && isSecondRouter()) {
      fields.put("cut", isCut);
    }
    fields.put("cost", cost().toString());
    fields.put("askTransaction", transaction);
    delivered.ifPresent(each -> {
      fields.put("transaction", each.transaction());
      fields.put("answeredBy", each.answer().provider().isZero() ? "oracles" : "provider");
    });
    fields.put("router", routerName());
    return fields;
  }

  String routerName() {
    return isSecondRouter() ? AnswerCalls.SECOND_CONTRACT : AnswerCalls.CONTRACT;
  }

  String text() {
    return String.join(
        "\n",
        Shown.row("answer", value().map(Shown::line).orElse("none")),
        Shown.row("status", meaning()),
        Shown.row("cost", Amounts.dollars(cost())),
        Shown.row(
            "transaction", delivered.map(AnswerCalls.Delivered::transaction).orElse(transaction)));
  }

  private String meaning() {
    return switch (status) {
      case DECIDED -> "decided";
      case STEERABLE -> textMeaning(false);
      case CUT -> textMeaning(true);
      case UNDECIDED -> "undecided: " + whyUndecided() + "\nAsk with --dry-run to see the leads.";
      case NONE, OPEN -> "open: the oracles have not answered yet";
      case REFUNDED -> "refunded: no answer came in time";
    };
  }

  static String textMeaning(boolean isCut) {
    return "a text, which its provider could steer between nearly tied words"
        + (isCut ? "\nIt was cut at its limit, before the model had finished." : "");
  }

  /** The chain does not say which of the causes it was. */
  private String whyUndecided() {
    ModelQuestion question = asked.question();
    boolean hasOrders = isSecondRouter() && question.kind() == ModelQuestion.Kind.CHOICE;
    return "honest hardware could give more than one answer"
        + (hasOrders ? ",\nor the answer depends on the order of the choices" : "")
        + (question.rule().minLead() > 0
            ? ",\nor it leads by no more than " + question.rule().minLeadLogits() + " logits"
            : "")
        + ".";
  }
}
