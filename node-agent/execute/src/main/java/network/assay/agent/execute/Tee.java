package network.assay.agent.execute;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;

/** The machine's trusted execution environment (TEE), if it has one. */
public interface Tee {

  /** The evidence family that means "no TEE". */
  int FAMILY_NONE = 0;

  /**
   * TEE evidence, as stored in section 12 of the bundle.
   *
   * @param family the evidence format; {@link #FAMILY_NONE} if the evidence is empty
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Attestation(int family, byte[] evidence) {}

  /**
   * Returns TEE evidence for {@code reportData}, with everything that is needed to verify it.
   *
   * @param notBeforeS the earliest timestamp that the evidence may carry, in Unix seconds of chain
   *     time
   * @throws PortException if the hardware produces no evidence; a job that requires attestation is
   *     then not paid
   */
  Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException;

  /** Whether offers may include the grade ATTESTED. */
  boolean attests();

  /**
   * Returns why the oracles would reject this machine's evidence now, or empty if no reason is
   * known.
   */
  default Optional<String> obstacle() {
    return Optional.empty();
  }

  /** Returns whether this TEE's evidence includes an attestation report of every GPU. */
  default boolean attestsGpus() {
    return false;
  }

  /**
   * Returns a variant of this TEE that attests containers, or empty if it cannot attest them. The
   * variant takes the digest of a container's run as report data. Its {@link #obstacle} applies the
   * oracles' policy for containers.
   */
  default Optional<Tee> containers() {
    return Optional.empty();
  }

  /**
   * Returns a variant of this TEE for inference. Its {@link #obstacle} does not require the oracles
   * to share one attestation policy, because a batch of responses names no policy.
   */
  default Tee inference() {
    return this;
  }

  /** Returns the bundle's placeholder for a job without TEE evidence. */
  static Attestation nothing() {
    return new Attestation(FAMILY_NONE, new byte[0]);
  }

  String describe();

  /** Returns the implementation for a machine without a TEE, which never offers ATTESTED. */
  static Tee none() {
    return new Tee() {
      @Override
      public Attestation attest(Bytes32 reportData, long notBeforeS) {
        return nothing();
      }

      @Override
      public boolean attests() {
        return false;
      }

      @Override
      public String describe() {
        return "none: nothing on this machine is attested";
      }
    };
  }
}
