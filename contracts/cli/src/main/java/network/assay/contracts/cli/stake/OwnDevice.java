package network.assay.contracts.cli.stake;

import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Operation;

/** What a provider's key can do to one of its devices, without the device's key. */
record OwnDevice(Operation operation, Address device) {
  OwnDevice {
    if (!operation
        .chain()
        .contracts()
        .devices()
        .device(device)
        .provider()
        .equals(operation.account())) {
      throw new ConfigProblem("%s is not a device of %s.".formatted(device, operation.account()));
    }
  }

  void retire() {
    DeviceCalls devices = operation.chain().contracts().devices();
    if (devices.device(device).active()) {
      operation.send(
          "change stake", "Deactivating the device.", id -> devices.deactivate(id, device));
    }
  }

  /** An agent uses its clock's milliseconds as an offer's nonce, so its next offer is valid. */
  void voidOffers(long nowMs) {
    AssayContracts contracts = operation.chain().contracts();
    if (contracts.market().nonceFloor(device) < nowMs) {
      operation.send(
          "void fixed",
          "Voiding the offers of fixed-price jobs.",
          id -> contracts.market().raiseNonceFloor(id, device, nowMs));
    }
    Address rateMarket = contracts.deployment().place("RateMarket");
    if (contracts.metered().device(device).nonceFloor() < nowMs) {
      String call = RateMarketAbi.raiseNonceFloor(device, nowMs).data();
      operation.send(
          "void metered",
          "Voiding the offers of rentals and metered jobs.",
          id -> TxIntent.call(id, rateMarket, call));
    }
  }
}
