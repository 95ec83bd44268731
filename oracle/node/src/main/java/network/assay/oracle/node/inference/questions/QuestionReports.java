package network.assay.oracle.node.inference.questions;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.node.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator about questions that get no answer, once for each. Thread-safe. */
final class QuestionReports {
  private static final Logger LOG = LoggerFactory.getLogger(QuestionReports.class);

  private final Metrics metrics;
  private final Set<Bytes32> reported = ConcurrentHashMap.newKeySet();

  QuestionReports(Metrics metrics) {
    this.metrics = metrics;
  }

  /** Takes the questions that the chain lists now, including those that await their refund. */
  void listed(List<AnswerCalls.Asked> questions, long nowS) {
    metrics.setLevel(
        "questions_open", questions.stream().filter(asked -> nowS <= asked.deadlineS()).count());
    reported.retainAll(questions.stream().map(AnswerCalls.Asked::id).collect(Collectors.toSet()));
    questions.stream().filter(asked -> nowS > asked.deadlineS()).forEach(this::expired);
  }

  /** Anyone can ask such a question, so it is no warning. */
  void refused(AnswerCalls.Asked asked, String reason) {
    if (reported.add(asked.id())) {
      metrics.count("questions_refused");
      LOG.info("This oracle does not answer question {}. {}", asked.id(), reason);
    }
  }

  private void expired(AnswerCalls.Asked asked) {
    if (reported.add(asked.id())) {
      metrics.count("questions_expired");
      LOG.warn(
          "Question {} to model {} expired. Too few oracles had the model, the time or the gas for it.",
          asked.id(),
          asked.question().model());
    }
  }
}
