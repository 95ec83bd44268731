package network.assay.coordinator.client.cli.options;

import java.net.URI;
import java.util.List;
import network.assay.contracts.service.network.RpcOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The RPC endpoint options of commands that access the chain without a coordinator. */
public final class RpcOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Mixin private RpcOption rpc = new RpcOption();

  public List<URI> rpc(ClientOptions options) {
    List<URI> urls = rpc.or(options::publishedEndpoints);
    if (urls.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "This command reads the chain. Give --network, or a JSON-RPC endpoint with --rpc URL.");
    }
    return urls;
  }
}
