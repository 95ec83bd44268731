package network.assay.coordinator.client.cli.ask;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;

/** A question that was looked up on either router. */
record FoundQuestion(AnswerCalls router, QuestionState state, boolean isCallbackDue) {
  static FoundQuestion byId(AssayContracts contracts, Bytes32 id) {
    for (AnswerCalls router : Route.routers(contracts)) {
      Optional<AnswerCalls.Found> found = router.find(id, contracts.deployment().deployBlock());
      if (found.isPresent()) {
        return new FoundQuestion(router, state(router, found.get()), router.isCallbackDue(id));
      }
    }
    throw new ConsumerException("UNKNOWN_QUESTION", "This network has no question " + id + ".");
  }

  /** For an asker that was interrupted before it learned its question's id. */
  static FoundQuestion newestOf(AssayContracts contracts, Address asker) {
    LogFilter filter =
        LogFilter.of(Route.routers(contracts).stream().map(AnswerCalls::address).toList())
            .events(AnswerRouterAbi.Asked.TYPE)
            .naming(2, asker);
    return contracts
        .rpc()
        .logs()
        .newest(filter, contracts.deployment().deployBlock(), _ -> true)
        .stream()
        .max(Comparator.comparingLong(ChainLog::blockNumber).thenComparingInt(ChainLog::logIndex))
        .flatMap(AnswerCalls.Asked::of)
        .map(asked -> byId(contracts, asked.id()))
        .orElseThrow(() ->
            new ConsumerException(
                "UNKNOWN_QUESTION", asker + " has asked no question on this network."));
  }

  private static QuestionState state(AnswerCalls router, AnswerCalls.Found found) {
    AnswerCalls.Asked asked = found.asked();
    ModelAnswer.Status status = router.statusOf(asked.id());
    boolean isAnswered = status != ModelAnswer.Status.OPEN && status != ModelAnswer.Status.REFUNDED;
    return new QuestionState(
        asked,
        found.transaction(),
        status,
        isAnswered ? router.delivered(asked.id(), asked.block()) : Optional.empty());
  }

  /** Returns the transaction in which the receiver accepted the callback. */
  String repeatCallback(Supplier<OwnTransaction> wallet) {
    if (!isCallbackDue) {
      throw new ConsumerException(
          "NO_CALLBACK_DUE",
          router.isSecond()
              ? "Only a callback that has failed, and has not succeeded since, can be repeated."
              : "This question went to the first router, which cannot repeat a callback.");
    }
    String id = "repeat-callback/" + UUID.randomUUID();
    return wallet.get().send(_ -> router.repeatCallback(id, state.asked().id()));
  }

  Map<String, Object> json() {
    ModelQuestion question = state.asked().question();
    Map<String, Object> fields = state.json();
    fields.put("asker", state.asked().asker().hex());
    fields.put("model", question.model().hex());
    fields.put("prompt", question.prompt());
    switch (question.kind()) {
      case CHOICE -> fields.put("choices", question.choices());
      case INTEGER -> fields.put("range", List.of(question.min(), question.max()));
      case TEXT -> fields.put("textBytes", question.max());
    }
    fields.put("minLead", question.rule().minLeadLogits());
    fields.put("deadlineS", state.asked().deadlineS());
    fields.put("callbackDue", isCallbackDue);
    return fields;
  }

  String text() {
    AnswerCalls.Asked asked = state.asked();
    List<String> rows = new ArrayList<>();
    rows.add(Shown.row("id", asked.id().hex()));
    rows.add(Shown.row("router", state.routerName() + " at " + router.address()));
    rows.add(Shown.row("asker", asked.asker().hex()));
    rows.add(Shown.row("model", asked.question().model().hex()));
    rows.add(Shown.row("question", asked.question().prompt()));
    rows.add(Shown.allowed(asked.question()));
    if (asked.question().rule().minLead() > 0) {
      rows.add(Shown.row("min lead", asked.question().rule().minLeadLogits() + " logits"));
    }
    rows.add(state.text());
    // The deadline also tells a new question from an earlier one with the same words.
    boolean isOpen = state.status() == ModelAnswer.Status.OPEN;
    rows.add(
        Shown.row(
            "deadline",
            Instant.ofEpochSecond(asked.deadlineS())
                + (isOpen ? "; after it, anyone can call the router's refund" : "")));
    rows.add(Shown.row("callback", callback()));
    return String.join("\n", rows);
  }

  private String callback() {
    if (isCallbackDue) {
      return "due: it failed. Repeat it with: assay ask --repeat-callback " + state.asked().id();
    }
    return state.asked().callbackGas() == 0 ? "none" : "not due";
  }
}
