package network.assay.oracle.verify.attest.job;

/**
 * What accepted evidence shows.
 *
 * @param hardware such as "TDX with 1 NVIDIA HOPPER"
 * @param application the name and value of the measurement that identifies the software
 */
public record TeeMachine(String hardware, String application) {}
