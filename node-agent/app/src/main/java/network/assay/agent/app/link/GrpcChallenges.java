package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.AgentHello;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.Challenge;
import network.assay.contracts.wire.ChallengeChunk;
import network.assay.contracts.wire.ChallengeCommitment;
import network.assay.contracts.wire.ChallengeRequest;
import network.assay.contracts.wire.OracleChallengeGrpc;
import network.assay.contracts.wire.SignedStruct;

/** The gRPC client for the oracles' GPU challenges. It verifies the signature of every response. */
public final class GrpcChallenges {
  private static final int AWAIT_S = 30;
  private static final int CALL_S = 20;

  /** The timeout for uploading sampled values. It is long, since the oracle may be busy. */
  private static final int OPENING_S = 600;

  private static final int CHUNK_WAIT_S = 60;

  private final GrpcOracles oracles;
  private final Eip712Domain committeeDomain;

  public GrpcChallenges(GrpcOracles oracles, Eip712Domain committeeDomain) {
    this.oracles = oracles;
    this.committeeDomain = committeeDomain;
  }

  private OracleChallengeGrpc.OracleChallengeBlockingV2Stub stub(
      Committee committee, Address oracle, int timeoutS) throws PortException {
    return OracleChallengeGrpc.newBlockingV2Stub(oracles.channel(committee, oracle))
        .withDeadlineAfter(timeoutS, TimeUnit.SECONDS);
  }

  /** Waits until the oracle challenges this device, and throws if it does not in time. */
  public ReceivedChallenge await(Committee committee, Address oracle, Signed<AgentHello> hello)
      throws PortException {
    try {
      Challenge challenge =
          stub(committee, oracle, AWAIT_S)
              .awaitChallenge(ChallengeRequest.newBuilder().setHello(Wire.signed(hello)).build());
      Signed<ChallengeNonce> nonce =
          signed(oracle, challenge.getNonce(), ChallengeNonce.TYPE, ChallengeNonce::fromWords);
      if (challenge.getProfile().size() != ClassProfile.TYPE.wordsLength()) {
        throw new PortException("oracle " + oracle + " sent no class profile");
      }
      ClassProfile profile = ClassProfile.fromWords(challenge.getProfile().toByteArray());
      if (!profile.structHash().equals(nonce.message().profile())) {
        throw new PortException("oracle " + oracle + " signed another profile than it sent");
      }
      return new ReceivedChallenge(committee, oracle, nonce, profile);
    } catch (StatusException e) {
      throw Wire.failed("oracle " + oracle, e);
    } catch (ProtocolException e) {
      throw new PortException("oracle " + oracle + ": " + e.getMessage(), e);
    }
  }

  private <T extends TypedStruct> Signed<T> signed(
      Address oracle, SignedStruct struct, StructType type, Function<byte[], T> reader)
      throws PortException {
    Signed<T> read = Wire.read("oracle " + oracle, struct, type, reader);
    boolean isItsOwn =
        Secp256k1.recover(read.message().digest(committeeDomain), read.signature())
            .filter(oracle::equals)
            .isPresent();
    if (!isItsOwn) {
      throw new PortException("oracle " + oracle + " responded with another key's signature");
    }
    return read;
  }

  /** Sends the commitment, which stops the oracle's timer, and returns its revealed seed. */
  public Signed<ChallengeReveal> commit(
      ReceivedChallenge to, Signed<ChallengeCommit> commit, List<Signed<ChallengeNonce>> nonces)
      throws PortException {
    ChallengeCommitment message =
        ChallengeCommitment.newBuilder()
            .setCommit(Wire.signed(commit))
            .addAllNonces(nonces.stream().map(Wire::signed).toList())
            .build();
    try {
      return signed(
          to.oracle(),
          stub(to.committee(), to.oracle(), CALL_S).putCommitment(message),
          ChallengeReveal.TYPE,
          ChallengeReveal::fromWords);
    } catch (StatusException e) {
      throw Wire.failed("oracle " + to.oracle(), e);
    }
  }

  /** Starts the upload of an opening: the values that the oracles sampled, with their proofs. */
  public Upload open(ReceivedChallenge to, Address device, List<Signed<ChallengeReveal>> reveals)
      throws PortException {
    BlockingClientCall<ChallengeChunk, SignedStruct> call =
        stub(to.committee(), to.oracle(), OPENING_S).putChallengeOpening();
    Upload upload = new Upload(to.oracle(), call);
    upload.write(
        ChallengeChunk.newBuilder()
            .setDevice(ByteString.copyFrom(device.toArray()))
            .addAllReveals(reveals.stream().map(Wire::signed).toList())
            .build());
    return upload;
  }

  public final class Upload {
    private final Address oracle;
    private final BlockingClientCall<ChallengeChunk, SignedStruct> call;

    private Upload(Address oracle, BlockingClientCall<ChallengeChunk, SignedStruct> call) {
      this.oracle = oracle;
      this.call = call;
    }

    public void write(byte[] data) throws PortException {
      write(ChallengeChunk.newBuilder().setData(ByteString.copyFrom(data)).build());
    }

    /** Writes a chunk. If the oracle has responded early, {@link #result} returns that response. */
    private void write(ChallengeChunk chunk) throws PortException {
      try {
        boolean _ = call.write(chunk, CHUNK_WAIT_S, TimeUnit.SECONDS);
      } catch (StatusException e) {
        throw Wire.failed("oracle " + oracle, e);
      } catch (TimeoutException e) {
        throw new PortException("oracle " + oracle + " takes no more of the opening", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new PortException("stopped while opening", e);
      }
    }

    /** Completes the upload and waits for the oracle's signed result. */
    public Signed<ChallengeResult> result() throws PortException {
      try {
        call.halfClose();
        SignedStruct answer = call.read();
        if (answer == null) {
          throw new PortException("oracle " + oracle + " ended the call without a result");
        }
        return signed(oracle, answer, ChallengeResult.TYPE, ChallengeResult::fromWords);
      } catch (StatusException e) {
        throw Wire.failed("oracle " + oracle, e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new PortException("stopped while waiting for a result", e);
      }
    }
  }
}
