package network.assay.oracle.node.challenge;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.AgentHello;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.Challenge;
import network.assay.contracts.wire.ChallengeChunk;
import network.assay.contracts.wire.ChallengeCommitment;
import network.assay.contracts.wire.ChallengeRequest;
import network.assay.contracts.wire.OracleChallengeGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.error.Refusal;

/** The gRPC service for registered devices' GPU challenges. Calls block on virtual threads. */
public final class ChallengeService extends OracleChallengeGrpc.OracleChallengeImplBase {
  private static final long WAIT_TIMEOUT_MS = 20_000;

  private final ChallengeManager challengeManager;
  private final Domains domains;
  private final EcdsaSigner key;
  private final LongSupplier clockMs;

  /**
   * @param clockMs the same monotonic clock that the {@code ChallengeManager} uses
   */
  public ChallengeService(
      ChallengeManager challengeManager, Domains domains, EcdsaSigner key, LongSupplier clockMs) {
    this.challengeManager = challengeManager;
    this.domains = domains;
    this.key = key;
    this.clockMs = clockMs;
  }

  @Override
  public void awaitChallenge(ChallengeRequest request, StreamObserver<Challenge> answer) {
    try {
      AgentHello hello = read(request.getHello(), AgentHello.TYPE, AgentHello::fromWords);
      requireSigner(request.getHello(), hello, domains.ofMarket(), hello.device());
      Attempt attempt = challengeManager.await(hello.device(), WAIT_TIMEOUT_MS);
      answer.onNext(
          Challenge.newBuilder()
              .setNonce(signed(attempt.nonce(), attempt.signature()))
              .setProfile(ByteString.copyFrom(attempt.profile().words()))
              .build());
      answer.onCompleted();
    } catch (RuntimeException e) {
      answer.onError(Refusal.toStatus(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer.onError(Refusal.toStatus(Refusal.unavailable("STOPPING", "This oracle is stopping.")));
    }
  }

  @Override
  public void putCommitment(ChallengeCommitment message, StreamObserver<SignedStruct> answer) {
    long cameMs = clockMs.getAsLong();
    try {
      ChallengeCommit commit =
          read(message.getCommit(), ChallengeCommit.TYPE, ChallengeCommit::fromWords);
      requireSigner(message.getCommit(), commit, domains.ofMarket(), commit.device());
      Map<Address, ChallengeNonce> nonces =
          byOracle(message.getNoncesList(), ChallengeNonce.TYPE, ChallengeNonce::fromWords);
      ChallengeReveal reveal = challengeManager.commit(commit, nonces, cameMs);
      answer.onNext(signed(reveal, key.sign(reveal.digest(domains.ofCommittee()))));
      answer.onCompleted();
    } catch (RuntimeException e) {
      answer.onError(Refusal.toStatus(e));
    }
  }

  @Override
  public StreamObserver<ChallengeChunk> putChallengeOpening(StreamObserver<SignedStruct> answer) {
    return new OpeningUpload(
        this, challengeManager, (ServerCallStreamObserver<SignedStruct>) answer);
  }

  SignedStruct signed(TypedStruct own) {
    return signed(own, key.sign(own.digest(domains.ofCommittee())));
  }

  private static SignedStruct signed(TypedStruct own, Signature signature) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(own.words()))
        .setSignature(ByteString.copyFrom(signature.toArray()))
        .build();
  }

  Map<Address, ChallengeReveal> reveals(List<SignedStruct> reveals) {
    return byOracle(reveals, ChallengeReveal.TYPE, ChallengeReveal::fromWords);
  }

  /** Decodes the structs and keys them by signer. Rejects the request if a signature is invalid. */
  private <T extends TypedStruct> Map<Address, T> byOracle(
      List<SignedStruct> structs, StructType type, Function<byte[], T> reader) {
    if (structs.size() > Committee.SIZE_MAX) {
      throw Refusal.invalid("TOO_MANY", "At most " + Committee.SIZE_MAX + " oracles are allowed.");
    }
    Map<Address, T> by = new TreeMap<>();
    for (SignedStruct struct : structs) {
      T one = read(struct, type, reader);
      Address signer =
          Secp256k1.recover(one.digest(domains.ofCommittee()), signature(struct))
              .orElseThrow(() ->
                  Refusal.invalid("WRONG_SIGNATURE", "The message is not signed by an oracle."));
      by.put(signer, one);
    }
    return by;
  }

  private static void requireSigner(
      SignedStruct struct, TypedStruct message, Eip712Domain domain, Address device) {
    if (!Secp256k1.recover(message.digest(domain), signature(struct))
        .filter(device::equals)
        .isPresent()) {
      throw Refusal.invalid(
          "WRONG_SIGNATURE", "The message is not signed by device " + device + ".");
    }
  }

  private static Signature signature(SignedStruct struct) {
    if (struct.getSignature().size() != Signature.SIZE) {
      throw Refusal.invalid(
          "WRONG_SIGNATURE", "A signature must have " + Signature.SIZE + " bytes.");
    }
    return Signature.of(struct.getSignature().toByteArray());
  }

  private static <T> T read(SignedStruct struct, StructType type, Function<byte[], T> reader) {
    if (struct.getWords().size() != type.wordsLength()) {
      throw Refusal.invalid(
          "WRONG_LENGTH",
          "The message is not a valid " + type.name() + " of " + type.wordsLength() + " bytes.");
    }
    return reader.apply(struct.getWords().toByteArray());
  }
}
