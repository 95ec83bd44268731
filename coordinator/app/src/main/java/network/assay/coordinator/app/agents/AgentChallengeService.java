package network.assay.coordinator.app.agents;

import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AgentChallengesGrpc;
import network.assay.contracts.wire.ConfirmationMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.coordinator.app.offers.DeviceConfirmations;
import network.assay.coordinator.app.store.Database;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;

/** Receives the oracles' results of a GPU challenge from the agent; see coordinator.proto. */
public final class AgentChallengeService extends AgentChallengesGrpc.AgentChallengesImplBase {
  private final DeviceConfirmations confirmations;
  private final AgentAuthenticator authenticator;

  public AgentChallengeService(
      Database database,
      DeviceConfirmations confirmations,
      Eip712Domain marketDomain,
      LongSupplier clockMs) {
    this.confirmations = confirmations;
    this.authenticator = new AgentAuthenticator(database, marketDomain, clockMs);
  }

  @Override
  public void putConfirmation(ConfirmationMessage message, StreamObserver<Accepted> reply) {
    try {
      if (message.getResultsCount() > Committee.SIZE_MAX) {
        throw new ProtocolException(
            "TOO_MANY", Committee.SIZE_MAX + " results", message.getResultsCount());
      }
      Address device =
          authenticator.greet(
              message.getHello().getWords().toByteArray(),
              message.getHello().getSignature().toByteArray());
      List<SignedResult> results =
          message.getResultsList().stream().map(AgentChallengeService::result).toList();
      confirmations.take(
          device, ClassProfile.fromWords(message.getProfile().toByteArray()), results);
      reply.onNext(Accepted.getDefaultInstance());
      reply.onCompleted();
    } catch (RuntimeException e) {
      reply.onError(AgentService.refusal(e));
    }
  }

  private static SignedResult result(SignedStruct signed) {
    return new SignedResult(
        ChallengeResult.fromWords(signed.getWords().toByteArray()),
        Signature.of(signed.getSignature().toByteArray()));
  }
}
