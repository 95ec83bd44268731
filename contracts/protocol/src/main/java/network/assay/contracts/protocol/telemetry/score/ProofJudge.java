package network.assay.contracts.protocol.telemetry.score;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Readings;

/**
 * Judges the proofs in a batch. Every oracle must get the same answers. An implementation that
 * cannot read what it needs throws, so that the hour is scored again later.
 */
public interface ProofJudge {
  /** Accepts nothing, so that every hour is graded signed. */
  ProofJudge NONE =
      new ProofJudge() {
        @Override
        public boolean confirms(Device device, Readings readings, byte[] confirmation) {
          return false;
        }

        @Override
        public Optional<Bytes32> attests(
            Device device, Readings readings, Bytes32 reportData, byte[] attestation) {
          return Optional.empty();
        }
      };

  /** Whether the bytes confirm the device's registered class for the batch's hour. */
  boolean confirms(Device device, Readings readings, byte[] confirmation);

  /** The platform's identity, if the evidence is valid and covers {@code reportData}. */
  Optional<Bytes32> attests(
      Device device, Readings readings, Bytes32 reportData, byte[] attestation);

  /** Confirms the same classes, and attests nothing. */
  default ProofJudge withoutQuotes() {
    return new ProofJudge() {
      @Override
      public boolean confirms(Device device, Readings readings, byte[] confirmation) {
        return ProofJudge.this.confirms(device, readings, confirmation);
      }

      @Override
      public Optional<Bytes32> attests(
          Device device, Readings readings, Bytes32 reportData, byte[] attestation) {
        return Optional.empty();
      }
    };
  }
}
