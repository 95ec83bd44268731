package network.assay.coordinator.client.audit;

import java.net.URI;
import java.util.List;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.ConsumerException;

/** Checks that a device belongs to the provider that the coordinator reports. */
@FunctionalInterface
public interface OwnerCheck {
  OwnerCheck NONE = (device, owner) -> {};

  /** Throws a ConsumerException (WRONG_OWNER) unless the device belongs to this provider. */
  void require(Address device, Address owner);

  /** Returns a check that reads the DeviceRegistry contract through the consumer's endpoints. */
  static OwnerCheck onChain(List<URI> rpcUrls, Deployment deployment) {
    return (device, owner) -> {
      try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()))) {
        Address provider = new AssayContracts(rpc, deployment).devices().device(device).provider();
        if (!provider.equals(owner)) {
          throw new ConsumerException(
              "WRONG_OWNER",
              "The coordinator reports that device %s is owned by %s, but the chain has %s. Nothing is paid."
                  .formatted(device, owner, provider));
        }
      }
    };
  }
}
