package network.assay.contracts.service.network;

import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * For a command that does more on chain only if it is asked to, such as sending a transaction. An
 * endpoint in the environment does not ask for that.
 */
public final class OnChainOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--on-chain",
      description = "Use the chain, at $ASSAY_RPC or at the endpoints that the network publishes.")
  private boolean onChain;

  @Option(
      names = "--rpc",
      paramLabel = "URL",
      split = RpcOption.SEPARATOR,
      splitSynopsisLabel = ",",
      description = "Like --on-chain, at this JSON-RPC endpoint.")
  private List<URI> urls = List.of();

  /** Empty if the command is not to use the chain. */
  public List<URI> endpoints(Supplier<List<URI>> published) {
    if (!onChain || !urls.isEmpty()) {
      return urls;
    }
    String variable = System.getenv().getOrDefault("ASSAY_RPC", "");
    List<URI> found = variable.isBlank() ? published.get() : parse(variable);
    if (found.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--on-chain needs a JSON-RPC endpoint. Give --rpc URL, or a --network that publishes one.");
    }
    return found;
  }

  private List<URI> parse(String variable) {
    try {
      return Stream.of(variable.split(RpcOption.SEPARATOR)).map(URI::create).toList();
    } catch (IllegalArgumentException _) {
      // The text may contain an API key, so it is not repeated.
      throw new ParameterException(spec.commandLine(), "$ASSAY_RPC is not a list of URLs.");
    }
  }
}
