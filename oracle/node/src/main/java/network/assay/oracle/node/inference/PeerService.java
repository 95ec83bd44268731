package network.assay.oracle.node.inference;

import io.grpc.stub.StreamObserver;
import java.util.List;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowReports;

/** The OracleAudits service of the peer port. Only the first market can be one that clears. */
final class PeerService extends OracleAuditsGrpc.OracleAuditsImplBase {
  private final List<MarketAudits> markets;

  PeerService(List<MarketAudits> markets) {
    this.markets = markets;
  }

  @Override
  public void accuse(Accusation accusation, StreamObserver<AccusationAnswer> reply) {
    AuditService.respond(
        reply, () -> MarketAudits.of(markets, accusation.getEntry()).voter.vote(accusation));
  }

  @Override
  public void report(WindowReports query, StreamObserver<WindowReports> reply) {
    AuditService.respond(reply, () -> markets.getFirst().clearanceVoter.report(query));
  }

  @Override
  public void clear(WindowReports request, StreamObserver<SignedStruct> reply) {
    AuditService.respond(reply, () -> markets.getFirst().clearanceVoter.sign(request));
  }
}
