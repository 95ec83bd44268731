package network.assay.oracle.verify.attest.job;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** Computes the hash that binds a host's quote to one device, job, result and set of nonces. */
public final class JobBinding {
  private static final String TAG = "assay/attestation/job/v1";

  private JobBinding() {}

  /**
   * Returns the first 32 bytes of the host's report data. The rest of that field is either zero or
   * a hash of the accompanying evidence, such as GPU reports.
   *
   * @param device the device that accepted the job and signed the WorkCommit
   * @param oracleNonce the hash of bundle section 11, the nonces that oracles signed after the
   *     Accept
   * @param workCommit the digest of the WorkCommit, which names the job and the result's roots
   */
  public static Bytes32 reportData(
      Address device, Bytes32 oracleNonce, long jobId, Bytes32 workCommit) {
    return Keccak.hash(
        Bytes.start().utf8(TAG).raw(device).raw(oracleNonce).u64(jobId).raw(workCommit).toArray());
  }
}
