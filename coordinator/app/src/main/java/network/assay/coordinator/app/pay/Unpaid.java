package network.assay.coordinator.app.pay;

import network.assay.contracts.protocol.Address;
import network.assay.coordinator.pay.Fault;

/** Thrown for an invalid payment. Nothing was sent to the chain, so the client may sign again. */
public final class Unpaid extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Address payer;
  private final transient Fault fault;

  public Unpaid(Address payer, Fault fault) {
    super(fault.reason() + ": " + fault.detail());
    this.payer = payer;
    this.fault = fault;
  }

  public Address payer() {
    return payer;
  }

  public Fault fault() {
    return fault;
  }
}
