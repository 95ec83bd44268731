package network.assay.testchain.bench.cheats.work;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.WorkCommit;

/** Finished work: what its provider commits to, and how it can open samples. */
public interface Work {
  /** The fields of a WorkCommit that depend on the workload. */
  record Roots(Bytes32 seed, int units, int rows, Bytes32 operands, Bytes32 work, Bytes32 result) {}

  Roots roots();

  /** The result before it is encrypted. */
  byte[] plaintext();

  /** The container evidence, if the job has any. */
  default byte[] section() {
    return new byte[0];
  }

  /** Whether an oracle's seed samples something that the provider knows to be wrong. */
  boolean isExposedBy(WorkCommit commit, Bytes32 seed, int f);

  /** The content of the openings of these seeds. */
  List<byte[]> open(WorkCommit commit, List<Bytes32> seeds);
}
