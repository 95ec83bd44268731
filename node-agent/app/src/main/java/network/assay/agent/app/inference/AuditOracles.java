package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import network.assay.agent.app.link.Wire;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.FailedAudits;
import network.assay.contracts.wire.FailureQuery;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;

/** Calls the OracleAudits service of committee members. Nothing in an answer is checked here. */
final class AuditOracles {
  private static final long QUERY_TIMEOUT_S = 10;
  private static final long UPLOAD_TIMEOUT_S = 60;
  private static final List<String> ENCLAVE_REFUSALS =
      List.of("NO_HARDWARE_POLICY", "ENCLAVE_REJECTED", "ENCLAVE_UNDECIDED");

  /** Finds the channel to a member. */
  @FunctionalInterface
  interface Directory {
    ManagedChannel channel(Committee committee, Address oracle) throws PortException;
  }

  @FunctionalInterface
  private interface Rpc<T> {
    T call(OracleAuditsGrpc.OracleAuditsBlockingV2Stub stub) throws StatusException;
  }

  private final Directory directory;

  AuditOracles(Directory directory) {
    this.directory = directory;
  }

  AuditedModels models(Committee committee, Address oracle) throws PortException {
    return call(
        committee, oracle, QUERY_TIMEOUT_S, stub -> stub.listModels(Accepted.getDefaultInstance()));
  }

  FailedAudits failures(Committee committee, Address oracle, Address device) throws PortException {
    FailureQuery query =
        FailureQuery.newBuilder().setDevice(ByteString.copyFrom(device.toArray())).build();
    return call(committee, oracle, QUERY_TIMEOUT_S, stub -> stub.listFailures(query));
  }

  SignedMessage<WindowAck> certify(Committee committee, Address oracle, WindowProposal proposal)
      throws PortException {
    SignedStruct answer = call(committee, oracle, UPLOAD_TIMEOUT_S, stub -> stub.certify(proposal));
    Signed<WindowAck> ack =
        Wire.read("oracle " + oracle, answer, WindowAck.TYPE, WindowAck::fromWords);
    return new SignedMessage<>(ack.message(), ack.signature());
  }

  ByteString reveal(Committee committee, Address oracle, WindowQuery query) throws PortException {
    return call(committee, oracle, QUERY_TIMEOUT_S, stub -> stub.reveal(query)).getSeed();
  }

  void open(Committee committee, Address oracle, ResponseOpening opening) throws PortException {
    var _ = call(committee, oracle, UPLOAD_TIMEOUT_S, stub -> stub.open(opening));
  }

  /** Whether the oracle is down or silent, so that another call would fail too. */
  static boolean isUnreachable(Throwable failure) {
    return switch (Status.fromThrowable(failure).getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, UNKNOWN -> true;
      default -> false;
    };
  }

  /** Whether the oracle's hardware policy is the reason for a refusal. */
  static boolean refusesEnclave(Throwable failure) {
    String description = String.valueOf(Status.fromThrowable(failure).getDescription());
    return ENCLAVE_REFUSALS.stream().anyMatch(description::startsWith);
  }

  private <T> T call(Committee committee, Address oracle, long timeoutS, Rpc<T> rpc)
      throws PortException {
    ManagedChannel channel = directory.channel(committee, oracle);
    try {
      return rpc.call(
          OracleAuditsGrpc.newBlockingV2Stub(channel)
              .withDeadlineAfter(timeoutS, TimeUnit.SECONDS));
    } catch (StatusException e) {
      if (e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
        // gRPC's own backoff grows to two minutes, which can outlast a deadline of the market.
        channel.resetConnectBackoff();
      }
      throw Wire.failed("oracle " + oracle, e);
    }
  }
}
