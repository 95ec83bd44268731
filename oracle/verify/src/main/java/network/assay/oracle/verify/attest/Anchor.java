package network.assay.oracle.verify.attest;

/** The purpose for which a root certificate is trusted. It is trusted for no other purpose. */
public enum Anchor {
  INTEL_SGX,
  AMD_MILAN,
  AMD_GENOA,
  AMD_TURIN,
  AWS_NITRO,
  NVIDIA_DEVICE,
  NVIDIA_RIM,
  TPM_AZURE,
  TPM_GOOGLE,
  /** TPM roots from the configuration, for manufacturers and clouds that are not built in. */
  TPM_CONFIGURED
}
