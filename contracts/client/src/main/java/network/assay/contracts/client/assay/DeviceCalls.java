package network.assay.contracts.client.assay;

import network.assay.contracts.bindings.abi.DeviceRegistryAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StakeDeposit;

/** Calls the DeviceRegistry, which maps device keys to their providers. */
public final class DeviceCalls {
  private final ContractReader reader;
  private final Address registry;

  DeviceCalls(ContractReader reader, Address registry) {
    this.reader = reader;
    this.registry = registry;
  }

  /** A device's registration. Provider and index are zero if the key is not registered. */
  public record Device(Address provider, long index, boolean active, Bytes32 deviceClass) {
    public boolean known() {
      return !provider.isZero();
    }
  }

  public Device device(Address device) {
    var found = reader.read("device " + device, registry, DeviceRegistryAbi.deviceOf(device));
    return new Device(found.provider(), found.index(), found.active(), found.deviceClass());
  }

  /** Registers a device. The provider named in the registration must send the transaction. */
  public TxIntent register(String id, DeviceRegistration registration, Signature deviceSignature) {
    return TxIntent.call(
        id, registry, DeviceRegistryAbi.register(registration, deviceSignature.toArray()).data());
  }

  /**
   * Like {@link #register}, but also deposits stake from the provider's wallet.
   *
   * @param payment the provider's EIP-3009 authorisation of the transfer. Its nonce must be the
   *     deposit's digest in the StakeManager's domain.
   */
  public TxIntent registerWithStake(
      String id,
      DeviceRegistration registration,
      Signature deviceSignature,
      StakeDeposit deposit,
      MarketCalls.Payment payment) {
    return TxIntent.call(
        id,
        registry,
        DeviceRegistryAbi.registerWithStake(
                registration,
                deviceSignature.toArray(),
                deposit.amount(),
                deposit.salt(),
                payment.abi())
            .data());
  }

  public TxIntent deactivate(String id, Address device) {
    return TxIntent.call(id, registry, DeviceRegistryAbi.deactivate(device).data());
  }
}
