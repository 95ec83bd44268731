package network.assay.oracle.node.inference;

import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.PeerPin;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.SignedWarning;
import network.assay.contracts.wire.WindowReports;
import network.assay.oracle.node.inference.clearance.ClearanceVoter;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.questions.Questions;

/** The OracleAudits service of the peer port. */
final class PeerService extends OracleAuditsGrpc.OracleAuditsImplBase {
  private final List<MarketAudits> markets;
  private final Optional<Questions> questions;
  private final AuditService ingress;

  PeerService(List<MarketAudits> markets, Optional<Questions> questions, AuditService ingress) {
    this.ingress = ingress;
    this.questions = questions;
    this.markets = markets;
  }

  @Override
  public void accuse(Accusation accusation, StreamObserver<AccusationAnswer> reply) {
    AuditService.respond(
        reply, () -> MarketAudits.of(markets, accusation.getEntry()).voter.vote(accusation));
  }

  @Override
  public void report(WindowReports query, StreamObserver<WindowReports> reply) {
    AuditService.respond(reply, () -> voterOf(query).report(query));
  }

  @Override
  public void clear(WindowReports request, StreamObserver<SignedStruct> reply) {
    AuditService.respond(reply, () -> voterOf(request).sign(request));
  }

  @Override
  public void endorse(AnswerProposal proposal, StreamObserver<AnswerVerdict> reply) {
    AuditService.respond(
        reply,
        () ->
            AuditService.require(questions)
                .endorse(proposal, PeerPin.current().orElse(Bytes32.ZERO)));
  }

  @Override
  public void warn(SignedWarning warning, StreamObserver<SignedWarning> reply) {
    AuditService.respond(
        reply,
        () ->
            markets.stream()
                .flatMap(market -> market.warnings.matching(warning))
                .findFirst()
                .orElseGet(SignedWarning::getDefaultInstance));
  }

  @Override
  public void listModels(Accepted request, StreamObserver<AuditedModels> reply) {
    ingress.listModels(request, reply);
  }

  /** After an upgrade, the replaced market may still have windows to clear. */
  private ClearanceVoter voterOf(WindowReports message) {
    Optional<Bytes32> first = Messages.hashes(message.getWindowsList()).stream().findFirst();
    return markets.stream()
        .skip(1)
        .filter(market ->
            first
                .filter(id -> market.context.view().window(id).phase() != InferenceState.Phase.NONE)
                .isPresent())
        .findFirst()
        .orElse(markets.getFirst())
        .clearanceVoter;
  }
}
