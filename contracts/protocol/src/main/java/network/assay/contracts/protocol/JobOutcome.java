package network.assay.contracts.protocol;

import java.math.BigInteger;

/**
 * The on-chain record of a job's verdict, emitted in the event JobReported. Once a job is REPORTED,
 * callers pass this record to the market contract together with the {@link JobCard}.
 *
 * @param code as in {@link VerdictCode}
 * @param paid the provider's pay before the fee, in token base units
 * @param challengeUntil the end of the challenge window, in seconds of chain time
 */
public record JobOutcome(int code, BigInteger paid, Bytes32 resultHash, long challengeUntil) {
  /** Encodes as {@code code u8 | paid u96 | resultHash 32 | challengeUntil u40}. */
  public byte[] pack() {
    return Bytes.start().u8(code).u96(paid).raw(resultHash).u40(challengeUntil).toArray();
  }
}
