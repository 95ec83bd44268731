package network.assay.oracle.verify.attest;

import java.util.Optional;

/** A kind of attestation evidence. Its code is stored in bundles, and must never change. */
public enum Family {
  SGX(1, "sgx"),
  TDX(2, "tdx"),
  SNP(3, "snp"),
  NITRO(4, "nitro"),
  NVIDIA_GPU(5, "nvidia-gpu"),
  NVIDIA_SWITCH(6, "nvidia-switch"),
  TPM(7, "tpm"),
  EVENTLOG(8, "eventlog"),
  EAR(9, "ear");

  private final int code;
  private final String label;

  Family(int code, String label) {
    this.code = code;
    this.label = label;
  }

  /** The number that identifies this family in a bundle. It is never 0, which means no evidence. */
  public int code() {
    return code;
  }

  /** The family's name on command lines and in JSON. */
  public String label() {
    return label;
  }

  public static Optional<Family> ofCode(int code) {
    for (Family family : values()) {
      if (family.code == code) {
        return Optional.of(family);
      }
    }
    return Optional.empty();
  }

  public static Optional<Family> ofLabel(String label) {
    for (Family family : values()) {
      if (family.label.equals(label)) {
        return Optional.of(family);
      }
    }
    return Optional.empty();
  }
}
