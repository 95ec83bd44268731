package network.assay.oracle.verify.attest.job;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.attest.Appraisal;

/** Names the machine behind accepted evidence by a value that its owner cannot choose. */
final class PlatformId {
  private PlatformId() {}

  /**
   * Empty if the evidence has no such value: an AMD host may mask its chip id, and a TPM can hold
   * any number of attestation keys.
   */
  static Optional<Bytes32> of(Appraisal host) {
    Appraisal hardware = host.underlying().orElse(host);
    Map<String, String> identity = hardware.facts().identity();
    Optional<String> name =
        switch (hardware.family()) {
          case SGX, TDX -> certified(identity, "ppid");
          case SNP -> certified(identity, "chip-id");
          // One instance can run several enclaves, named INSTANCE-encID.
          case NITRO -> certified(identity, "module-id").map(id -> id.replaceFirst("-enc.*", ""));
          default -> Optional.empty();
        };
    return name.map(Keccak::hashUtf8);
  }

  private static Optional<String> certified(Map<String, String> identity, String key) {
    return Optional.ofNullable(identity.get(key))
        .filter(value -> !value.matches("0*"))
        .map(value -> key + "=" + value);
  }
}
