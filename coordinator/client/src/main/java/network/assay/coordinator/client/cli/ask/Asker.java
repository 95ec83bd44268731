package network.assay.coordinator.client.cli.ask;

import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;

/** Pays for one question from a wallet, and waits for its answer or its refund. */
final class Asker {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int POLLS_PER_LINE = 10;

  private final AssayContracts contracts;
  private final AnswerCalls router;
  private final OwnTransaction wallet;
  private final Address owner;
  private final Consumer<String> progress;

  /**
   * How a question ended.
   *
   * @param delivered empty after a refund
   */
  record Ended(
      AnswerCalls.Asked asked, String transaction, Optional<AnswerCalls.Delivered> delivered) {
    private ModelAnswer.Status status() {
      return delivered.map(each -> each.answer().status()).orElse(ModelAnswer.Status.REFUNDED);
    }

    private BigInteger cost() {
      return delivered.isPresent() ? asked.fee() : BigInteger.ZERO;
    }

    /** The choice, the integer or the text. */
    private Optional<Object> value() {
      return delivered
          .map(AnswerCalls.Delivered::answer)
          .filter(answer -> answer.status() != ModelAnswer.Status.UNDECIDED)
          .map(answer ->
              switch (asked.question().kind()) {
                case CHOICE -> asked.question().choices().get(Math.toIntExact(answer.number()));
                case INTEGER -> answer.number();
                case TEXT -> answer.text();
              });
    }

    Map<String, Object> json() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("id", asked.id().hex());
      fields.put("status", status().name().toLowerCase(Locale.ROOT));
      value().ifPresent(value -> fields.put("answer", value));
      fields.put("cost", cost().toString());
      fields.put("askTransaction", transaction);
      delivered.ifPresent(each -> {
        fields.put("transaction", each.transaction());
        fields.put("answeredBy", each.answer().provider().isZero() ? "oracles" : "provider");
      });
      return fields;
    }

    String text() {
      String meaning =
          switch (status()) {
            case DECIDED -> "decided";
            case STEERABLE -> "a text, which its provider could steer between nearly tied words";
            case CUT -> "a text that was cut at its limit";
            case UNDECIDED -> "undecided: honest hardware could give more than one answer";
            case NONE, OPEN, REFUNDED -> "refunded: no answer came in time";
          };
      // A model's text must not control the terminal.
      String shown =
          value().map(value -> value.toString().replaceAll("\\p{Cc}", " ")).orElse("none");
      return String.join(
          "\n",
          "answer       " + shown,
          "status       " + meaning,
          "cost         " + Amounts.dollars(cost()),
          "transaction  " + delivered.map(AnswerCalls.Delivered::transaction).orElse(transaction));
    }
  }

  Asker(AssayContracts contracts, OwnTransaction wallet, Address owner, Consumer<String> progress) {
    this.contracts = contracts;
    this.router =
        AnswerCalls.of(contracts)
            .orElseThrow(() ->
                new ConsumerException(
                    "NO_ANSWER_ROUTER",
                    "This network has no AnswerRouter. Its team adds one with 'assay deploy --upgrade'."));
    this.wallet = wallet;
    this.owner = owner;
    this.progress = progress;
  }

  Ended ask(ModelQuestion question, BigInteger limit) {
    BigInteger fee = affordableFee(question, limit);
    progress.accept("Asking for " + Amounts.dollars(fee) + ".");
    String id = "ask/" + UUID.randomUUID();
    String _ = wallet.send(at -> at.money().approve(id + "/approve", router.address(), fee));
    String transaction = wallet.send(_ -> router.ask(id, question));
    AnswerCalls.Asked asked =
        contracts
            .rpc()
            .read(
                "the question's receipt",
                node ->
                    node.receipt(transaction)
                        .orElseThrow(() ->
                            new RpcException.Unavailable(
                                node.name() + " lacks " + transaction, null)))
            .logs()
            .stream()
            .flatMap(log -> AnswerCalls.Asked.of(log).stream())
            .findFirst()
            .orElseThrow();
    progress.accept("Question " + asked.id() + " is on chain.");
    return new Ended(asked, transaction, await(asked));
  }

  private BigInteger affordableFee(ModelQuestion question, BigInteger limit) {
    BigInteger fee = router.feeOf(question);
    if (fee.compareTo(limit) > 0) {
      throw new ConsumerException(
          "PRICE_TOO_HIGH",
          "The question costs %s, but --max-price is %s."
              .formatted(Amounts.dollars(fee), Amounts.dollars(limit)));
    }
    BigInteger balance = contracts.money().tokenBalance(owner);
    if (balance.compareTo(fee) < 0) {
      throw new ConsumerException(
          "BALANCE_TOO_SMALL",
          "The question costs %s, but %s has %s."
              .formatted(Amounts.dollars(fee), owner, Amounts.dollars(balance)));
    }
    return fee;
  }

  private Optional<AnswerCalls.Delivered> await(AnswerCalls.Asked asked) {
    for (int poll = 1; ; poll++) {
      long leftS = asked.deadlineS() - contracts.rpc().heads().poll().timestampS();
      ModelAnswer.Status status = router.statusOf(asked.id());
      if (status == ModelAnswer.Status.REFUNDED
          || (status == ModelAnswer.Status.OPEN && leftS < 0 && refund(asked))) {
        return Optional.empty();
      }
      Optional<AnswerCalls.Delivered> delivered =
          status == ModelAnswer.Status.NONE || status == ModelAnswer.Status.OPEN
              ? Optional.empty()
              : router.delivered(asked.id(), asked.block());
      if (delivered.isPresent()) {
        return delivered;
      }
      if (poll % POLLS_PER_LINE == 0) {
        progress.accept(
            "Waiting for the oracles. Without an answer, the fee returns in "
                + Math.max(0, leftS)
                + " s.");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** False if an oracle has ended the question first. */
  private boolean refund(AnswerCalls.Asked asked) {
    try {
      String _ = wallet.send(_ -> router.refund("refund/" + asked.id(), asked.id()));
      return true;
    } catch (ConsumerException refused) {
      if (String.valueOf(refused.getMessage()).contains("QuestionNotOpen")) {
        return false;
      }
      throw refused;
    }
  }
}
