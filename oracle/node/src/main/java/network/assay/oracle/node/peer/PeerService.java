package network.assay.oracle.node.peer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.BundleQuery;
import network.assay.contracts.wire.Decision;
import network.assay.contracts.wire.DecisionQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.committee.WireCodec;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.EvidenceIntake;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.store.CommitteeStore;

/**
 * The gRPC service that other oracles call, on virtual threads. A message is acknowledged after its
 * effects are committed, which slows a peer to this node's speed. Evidence that arrives before its
 * job's certificate is only buffered in memory.
 */
public final class PeerService extends OraclePeerGrpc.OraclePeerImplBase {
  private static final long ANSWER_MS_MAX = 15_000;

  private final EvidenceIntake intake;
  private final CommitteeManager committeeManager;
  private final EventLoop loop;
  private final Chain chain;
  private final Directory directory;
  private final Transactions store;
  private final Address self;
  private final PeerProgress sight;

  public PeerService(
      EvidenceIntake intake,
      CommitteeManager committeeManager,
      EventLoop loop,
      Chain chain,
      Directory directory,
      Transactions store,
      Address self,
      PeerProgress sight) {
    this.intake = intake;
    this.committeeManager = committeeManager;
    this.loop = loop;
    this.chain = chain;
    this.directory = directory;
    this.store = store;
    this.self = self;
    this.sight = sight;
  }

  @Override
  public void deliver(PeerMessage message, StreamObserver<Accepted> answer) {
    try {
      Optional<WireCodec.Addressed> addressed = WireCodec.decode(message);
      if (addressed.isPresent()) {
        toCommittee(addressed.get());
      } else {
        intake.passedOn(message);
      }
      answer.onNext(Accepted.getDefaultInstance());
      answer.onCompleted();
    } catch (RuntimeException e) {
      answer.onError(Refusal.toStatus(e));
    }
  }

  private void toCommittee(WireCodec.Addressed addressed) {
    Committee committee = committee(addressed.epoch());
    Address sender = SenderInterceptor.SENDER.get();
    int from = committee.indexOf(sender);
    if (from < 0 || committee.indexOf(self) < 0 || from == committee.indexOf(self)) {
      throw new Refusal(
          Status.Code.PERMISSION_DENIED,
          "NOT_A_MEMBER",
          "The sender or recipient is not a member in epoch " + addressed.epoch() + ".");
    }
    sight.heard(sender, addressed.epoch(), addressed.message());
    try {
      boolean done =
          loop.<Boolean>call(
                  turn -> {
                    committeeManager.message(turn, committee, from, addressed.message());
                    return true;
                  })
              .get(ANSWER_MS_MAX, TimeUnit.MILLISECONDS);
      assert done;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw Refusal.busy("BUSY", "not decided in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusal.unavailable("STOPPING", "this oracle is stopping");
    }
  }

  private Committee committee(long epoch) {
    try {
      if (epoch < 1 || epoch > chain.currentEpoch()) {
        throw Refusal.notNow(
            "UNKNOWN_EPOCH", "the chain has no epoch " + Long.toUnsignedString(epoch) + " yet");
      }
      Committee committee = chain.committee(epoch);
      directory.learn(committee);
      return committee;
    } catch (ChainException e) {
      throw Refusal.unavailable(
          "CHAIN_UNAVAILABLE", "this oracle cannot read the chain at the moment");
    }
  }

  @Override
  public void getBundle(BundleQuery query, StreamObserver<BundleChunk> answer) {
    try {
      new BundleStream(
              store,
              query.getJobId(),
              Wire.bytes32(query.getBundleHash()),
              (ServerCallStreamObserver<BundleChunk>) answer)
          .start();
    } catch (RuntimeException e) {
      answer.onError(Refusal.toStatus(e));
    }
  }

  @Override
  public void getDecision(DecisionQuery query, StreamObserver<Decision> answer) {
    try {
      byte[] stored =
          store
              .inTransaction(tx -> CommitteeStore.decision(tx, query.getEpoch(), query.getSeq()))
              .orElseThrow(
                  () -> new Refusal(Status.Code.NOT_FOUND, "UNDECIDED", "not decided here"))
              .message();
      answer.onNext(PeerLinks.parse(stored));
      answer.onCompleted();
    } catch (RuntimeException e) {
      answer.onError(Refusal.toStatus(e));
    }
  }
}
