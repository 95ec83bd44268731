package network.assay.agent.app.challenge;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import network.assay.agent.app.link.GrpcChallenges;
import network.assay.agent.app.link.ReceivedChallenge;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.gpu.matrix.ChallengeProver;
import network.assay.agent.gpu.matrix.MatrixEngine;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.challenge.ClassConfirmation;

/**
 * Answers one GPU challenge, a timed test of the device. It computes a result from the oracles'
 * seed, commits to that result, and sends the parts that the oracles sample.
 */
public final class ChallengeAnswer implements AutoCloseable {
  /** The size of an upload chunk, below an oracle's message limit of 256 KiB. */
  private static final int CHUNK_BYTES = 192 * 1024;

  private final MatrixEngine engine;
  private final GrpcChallenges link;
  private final DeviceSigner signer;
  private final Eip712Domain committeeDomain;
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();

  public ChallengeAnswer(
      MatrixEngine engine, GrpcChallenges link, DeviceSigner signer, Eip712Domain committeeDomain) {
    this.engine = engine;
    this.link = link;
    this.signer = signer;
    this.committeeDomain = committeeDomain;
  }

  /**
   * The outcome of a challenge.
   *
   * @param results the oracles' signed results, which any third party can verify
   */
  public record Said(
      Finding finding, ClassProfile profile, List<Signed<ChallengeResult>> results) {}

  private interface Call<T> {
    T to(ReceivedChallenge oracle) throws PortException;
  }

  /** Calls all oracles in parallel, so that one slow oracle does not delay the others. */
  private <T> List<T> each(List<ReceivedChallenge> oracles, Call<T> call)
      throws PortException, InterruptedException {
    List<Callable<T>> tasks = new ArrayList<>();
    oracles.forEach(oracle -> tasks.add(() -> call.to(oracle)));
    List<T> answers = new ArrayList<>();
    for (Future<T> one : calls.invokeAll(tasks)) {
      try {
        answers.add(one.get());
      } catch (ExecutionException e) {
        throw new PortException("an oracle is missing: " + e.getMessage(), e);
      }
    }
    return answers;
  }

  /**
   * Answers a challenge, and returns the oracles' results.
   *
   * @param quorum the challenge as received from each of 2f+1 oracles
   */
  Said to(List<ReceivedChallenge> quorum) throws PortException, InterruptedException {
    ReceivedChallenge first = quorum.getFirst();
    long slot = first.nonce().message().slot();
    Bytes32 seed =
        ChallengeDraws.seed(
            slot, signer.device(), by(quorum, one -> one.nonce().message().nonce()));
    try (ChallengeProver prover =
        ChallengeProver.answer(engine, first.profile(), slot, signer.device(), seed)) {
      Signed<ChallengeCommit> commit = signer.challenge(prover.commit());
      List<Signed<ChallengeNonce>> nonces = quorum.stream().map(ReceivedChallenge::nonce).toList();
      List<Signed<ChallengeReveal>> reveals =
          each(quorum, oracle -> link.commit(oracle, commit, nonces));
      Map<Address, Bytes32> seeds = new HashMap<>();
      for (int i = 0; i < reveals.size(); i++) {
        seeds.put(quorum.get(i).oracle(), reveals.get(i).message().drawSeed());
      }
      Bytes32 randomness = ChallengeDraws.randomness(slot, signer.device(), seeds);
      return said(first, open(prover, randomness, quorum, reveals));
    } finally {
      engine.rest();
    }
  }

  private interface Part {
    Bytes32 of(ReceivedChallenge oracle);
  }

  private static Map<Address, Bytes32> by(List<ReceivedChallenge> quorum, Part part) {
    Map<Address, Bytes32> parts = new HashMap<>();
    quorum.forEach(one -> parts.put(one.oracle(), part.of(one)));
    return parts;
  }

  /** Computes the sampled values and their proofs once, and streams them to all oracles. */
  private List<Signed<ChallengeResult>> open(
      ChallengeProver prover,
      Bytes32 randomness,
      List<ReceivedChallenge> quorum,
      List<Signed<ChallengeReveal>> reveals)
      throws PortException, InterruptedException {
    List<GrpcChallenges.Upload> uploads =
        each(quorum, oracle -> link.open(oracle, signer.device(), reveals));
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FanOut(uploads), CHUNK_BYTES))) {
      prover.open(randomness, out);
    } catch (IOException e) {
      throw new PortException("the opening ended early: " + e.getMessage(), e);
    }
    List<Callable<Signed<ChallengeResult>>> tasks = new ArrayList<>();
    uploads.forEach(upload -> tasks.add(upload::result));
    List<Signed<ChallengeResult>> results = new ArrayList<>();
    for (Future<Signed<ChallengeResult>> one : calls.invokeAll(tasks)) {
      if (one.state() == Future.State.SUCCESS) {
        results.add(one.resultNow());
      }
    }
    return results;
  }

  private Said said(ReceivedChallenge first, List<Signed<ChallengeResult>> results) {
    Finding finding =
        ClassConfirmation.judge(
            first.committee(),
            committeeDomain,
            first.profile(),
            signer.device(),
            results.stream()
                .map(one -> new ClassConfirmation.SignedResult(one.message(), one.signature()))
                .toList());
    return new Said(finding, first.profile(), List.copyOf(results));
  }

  @Override
  public void close() {
    calls.shutdownNow();
    engine.close();
  }
}
