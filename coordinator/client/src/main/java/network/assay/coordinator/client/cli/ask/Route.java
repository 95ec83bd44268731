package network.assay.coordinator.client.cli.ask;

import java.util.List;
import java.util.function.Consumer;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.client.ConsumerException;

/** Where a new question goes on a network. */
record Route(AnswerCalls router, Bytes32 model, AnswerRule rule) {
  static Route choose(
      AssayContracts contracts,
      Bytes32 model,
      AnswerRule wanted,
      OracleSupport support,
      Consumer<String> warnings) {
    List<AnswerCalls> routers = routers(contracts);
    AnswerRule rule = support.rule(wanted, routers.getLast().isSecond(), warnings);
    AnswerCalls router =
        routers.stream()
            .filter(each -> each.isSecond() == rule.isSecondRouter())
            .findFirst()
            .orElseThrow(Route::noRouter);
    return new Route(router, model, rule);
  }

  /** The network's routers, oldest first. There is at least one. */
  static List<AnswerCalls> routers(AssayContracts contracts) {
    List<AnswerCalls> routers = AnswerCalls.all(contracts);
    if (routers.isEmpty()) {
      throw noRouter();
    }
    return routers;
  }

  private static ConsumerException noRouter() {
    return new ConsumerException(
        "NO_ANSWER_ROUTER",
        "This network has no AnswerRouter. Its team adds one with 'assay deploy --upgrade'.");
  }

  ModelQuestion address(ModelQuestion question) {
    return QuestionOptions.addressed(question, model, rule);
  }
}
