package network.assay.oracle.node.inference.questions;

import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import network.assay.oracle.node.inference.market.AuditContext;

/** What the work on all questions shares. */
record QuestionContext(
    AuditContext audits,
    Routers routers,
    QuestionQueue queue,
    UnpaidWork unpaid,
    AnswerSpeeds speeds,
    ResponseBindings bindings,
    QuestionReports reports) {
  static final String MODEL_NOT_LOADED = "MODEL_NOT_LOADED";
  static final String QUESTION_NOT_OPEN = "QUESTION_NOT_OPEN";

  /** Refuses a model with which this oracle cannot answer. */
  SupervisedAuditor auditor(Bytes32 model) {
    SupervisedAuditor auditor = audits.auditor(model);
    if (!auditor.answersQuestions()) {
      throw Refusal.unavailable(
          MODEL_NOT_LOADED,
          "This oracle reads model "
              + model
              + " from disk or on a reference server, which is too slow for questions.");
    }
    return auditor;
  }

  boolean hasModel(AnswerCalls.Asked asked) {
    return audits
        .auditors()
        .find(asked.question().model())
        .filter(Auditor::answersQuestions)
        .isPresent();
  }

  boolean hasWorkingEngine(AnswerCalls.Asked asked) {
    return audits.auditors().findWorking(asked.question().model()).isPresent();
  }
}
