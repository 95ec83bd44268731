package network.assay.coordinator.client.cli.options;

import java.io.PrintWriter;
import java.net.URI;
import java.util.List;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.network.RpcOption;
import network.assay.coordinator.client.ContractOrders;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The stipend of an order's callback. No node can estimate it before the job is final. */
public final class CallbackGasOption {
  private static final long DEVELOPMENT_CHAIN_ID = 31_337;
  private static final long DEFAULT_MIN = 200_000;

  /** Four new storage slots, and as much as a fifth for the rest of the callback. */
  private static final long DEFAULT_SLOTS = 5;

  public static final String HELP =
      "Gas for the contract's callback, or 0 for no callback. Default: enough for four new"
          + " storage slots on the chain, and at least 200000.";

  @Option(names = "--callback-gas", paramLabel = "GAS", description = HELP)
  private @Nullable Long gas;

  @Mixin private RpcOption endpoints = new RpcOption();

  public long resolve(ClientOptions options, PrintWriter warnings) {
    if (gas != null) {
      return ContractOrders.gas(gas);
    }
    long chainId = options.addressBook().chainId();
    if (!endpoints.own().isEmpty()) {
      return defaultAt(endpoints.own(), chainId);
    }
    if (!options.publishedEndpoints().isEmpty()) {
      try {
        return defaultAt(options.publishedEndpoints(), chainId);
      } catch (RpcException _) {
        // The order needs only the coordinator.
      }
    }
    if (chainId != DEVELOPMENT_CHAIN_ID) {
      warnings.println(
          "Warning: the callback gets "
              + DEFAULT_MIN
              + " gas, which under Amsterdam rules fills only one new storage slot."
              + " Give --rpc or --callback-gas.");
    }
    return DEFAULT_MIN;
  }

  private static long defaultAt(List<URI> urls, long chainId) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(urls, chainId))) {
      return defaultOn(rpc);
    }
  }

  public static long defaultOn(RpcEndpoints rpc) {
    return Math.max(DEFAULT_MIN, DEFAULT_SLOTS * new GasEstimator(rpc, Address.ZERO).slotGas());
  }
}
