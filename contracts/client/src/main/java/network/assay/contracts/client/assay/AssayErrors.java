package network.assay.contracts.client.assay;

import network.assay.contracts.bindings.abi.Errors;
import network.assay.contracts.client.send.RevertReasons;

/**
 * The custom errors of Assay's contracts, taken from the generated bindings. They include the
 * errors that mock contracts share with the real ones.
 */
public final class AssayErrors {

  private AssayErrors() {}

  /** Returns a revert decoder that knows all of these errors by name. */
  public static RevertReasons reasons() {
    RevertReasons reasons = new RevertReasons();
    Errors.SIGNATURES.forEach(reasons::register);
    return reasons;
  }
}
