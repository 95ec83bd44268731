package network.assay.contracts.cli;

import java.net.URI;
import java.util.List;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.service.network.RpcOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options that select a chain and its RPC endpoints. */
final class ChainOptions {
  @Mixin private RpcOption.WithoutVariable rpc = new RpcOption.WithoutVariable();

  @Option(
      names = "--chain-id",
      paramLabel = "N",
      description = "Reject any other chain. Default: that of the first endpoint that answers.")
  private @Nullable Long chainId;

  boolean isGiven() {
    return !rpc.given().isEmpty();
  }

  RpcEndpoints open() {
    long chain = chainId == null ? askChainId(rpc.given()) : chainId;
    return RpcEndpoints.open(RpcConfig.of(rpc.given(), chain));
  }

  /** Returns the chain id from the first endpoint that responds. */
  private static long askChainId(List<URI> urls) {
    try {
      return RpcEndpoints.askChainId(urls.getFirst());
    } catch (RpcException e) {
      if (urls.size() == 1) {
        throw e;
      }
      return askChainId(urls.subList(1, urls.size()));
    }
  }
}
