package network.assay.agent.gpu.matrix;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import network.assay.agent.gpu.matrix.MatrixEngine.FilledMemory;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.challenge.MemoryOpening;

/**
 * Computes the answer to one GPU challenge, a timed test of speed and memory. It fills the memory
 * with pseudorandom data and then multiplies matrices. The data stays in memory until this object
 * is closed.
 */
public final class ChallengeProver implements AutoCloseable {
  private final ClassProfile profile;
  private final Optional<FilledMemory> memory;
  private final MatrixProver work;
  private final ChallengeCommit commit;

  private ChallengeProver(
      ClassProfile profile,
      Optional<FilledMemory> memory,
      MatrixProver work,
      ChallengeCommit commit) {
    this.profile = profile;
    this.memory = memory;
    this.work = work;
    this.commit = commit;
  }

  /**
   * Fills the memory, runs the rounds of matrix multiplication and commits to the results.
   *
   * @param seed derived from the oracles' nonces by {@link ChallengeDraws#seed}
   */
  public static ChallengeProver answer(
      MatrixEngine engine, ClassProfile profile, long slot, Address device, Bytes32 seed) {
    Optional<FilledMemory> memory =
        profile.memoryWidth() == 0
            ? Optional.empty()
            : Optional.of(engine.fill(seed, profile.memoryWidth()));
    try {
      MatrixProver work =
          MatrixProver.prove(engine, seed, (int) profile.n(), (int) profile.rounds());
      ChallengeCommit commit =
          new ChallengeCommit(
              slot,
              device,
              profile.structHash(),
              seed,
              work.workRoot(),
              memory.map(FilledMemory::root).orElse(Bytes32.ZERO));
      return new ChallengeProver(profile, memory, work, commit);
    } catch (RuntimeException e) {
      memory.ifPresent(FilledMemory::close);
      throw e;
    }
  }

  public ChallengeCommit commit() {
    return commit;
  }

  /**
   * Writes the sampled memory chunks and matrix rows with their Merkle proofs. The memory chunks
   * come first, because the oracle times their arrival.
   *
   * @param randomness the value of {@link ChallengeDraws#randomness}
   */
  public void open(Bytes32 randomness, DataOutputStream out) throws IOException {
    if (memory.isPresent()) {
      for (long label : ChallengeDraws.labels(randomness, commit, profile)) {
        write(memory.get(), label, out);
        Bytes32 key = MemoryFill.key(commit.seed());
        for (long parent : MemoryFill.parents(key, label, profile.memoryWidth())) {
          write(memory.get(), parent, out);
        }
      }
      out.flush();
    }
    work.open(ChallengeDraws.rows(randomness, commit, profile), out);
    out.flush();
  }

  private static void write(FilledMemory from, long label, DataOutputStream out)
      throws IOException {
    long chunk = label / MemoryFill.CHUNK_LABELS;
    MemoryOpening.write(out, new MemoryOpening.Chunk(from.chunk(chunk), from.path(chunk)));
  }

  @Override
  public void close() {
    memory.ifPresent(FilledMemory::close);
  }
}
