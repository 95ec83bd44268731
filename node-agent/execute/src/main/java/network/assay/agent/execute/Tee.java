package network.assay.agent.execute;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;

/** A trusted execution environment, where the machine has one. */
public interface Tee {

  /** Family 0: there is none, and the evidence says so. */
  int FAMILY_NONE = 0;

  /**
   * Section 12 of the bundle.
   *
   * @param family the evidence format; {@link #FAMILY_NONE} with no bytes
   */
  @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
  record Attestation(int family, byte[] evidence) {}

  /**
   * Evidence whose report data is {@code reportData}, with everything that verifying it needs.
   *
   * @param notBeforeS chain time, Unix seconds; the evidence must not say that it is older
   * @throws PortException where the hardware gives none; the job is then not attested, and not paid
   *     where that was ordered
   */
  Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException;

  /** Whether an offer may say ATTESTED. */
  boolean attests();

  /**
   * Why the oracles would not accept this machine's evidence now; empty if nothing is known against
   * it.
   */
  default Optional<String> obstacle() {
    return Optional.empty();
  }

  /** Whether its evidence includes a report of every GPU. */
  default boolean attestsGpus() {
    return false;
  }

  /**
   * The same hardware as it attests containers: it takes a run's digest as the report data, and its
   * obstacle comes from the oracles' policy for containers. Empty if it attests none.
   */
  default Optional<Tee> containers() {
    return Optional.empty();
  }

  /**
   * The same hardware as it attests a model's enclave. Its obstacle ignores whether the oracles'
   * policies are equal, because a window names no policy.
   */
  default Tee inference() {
    return this;
  }

  /** What stands in the bundle where there is no evidence, or none was ordered. */
  static Attestation nothing() {
    return new Attestation(FAMILY_NONE, new byte[0]);
  }

  /** One line for people. */
  String describe();

  /** A machine that attests nothing. Its jobs keep the grade that was ordered, never ATTESTED. */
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
