package network.assay.contracts.cli.network;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and the output of every command that changes a folder of {@code network init}. */
final class FolderOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--folder",
      description = "The folder of 'network init'. Default: assay-network, or else this folder.")
  private Path root =
      Path.of(Files.isDirectory(Path.of(TeamFolder.DEFAULT)) ? TeamFolder.DEFAULT : ".");

  @Option(
      names = "--deployment",
      paramLabel = "FILE",
      description = "The address book in use. It is needed after an upgrade of the contracts.")
  private Optional<Path> book = Optional.empty();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /**
   * An upgrade's address book is written before its timelock ends, so only the team knows which is
   * in use.
   */
  TeamFolder open() {
    Path file = root.resolve(TeamFolder.NETWORK_FILE);
    if (!Files.exists(file)) {
      throw new ConfigProblem(
          "There is no %s. Name the folder of 'network init' with --folder.".formatted(file));
    }
    long chainId = NetworkFile.read(file).chainId();
    TeamFolder first = new TeamFolder(root, chainId);
    Path upgraded = first.book().resolveSibling(chainId + "-upgraded.json");
    if (book.isEmpty() && Files.exists(upgraded)) {
      throw new ConfigProblem(
          upgraded + " exists. Name the address book in use with --deployment.");
    }
    return book.map(given -> new TeamFolder(root, given)).orElse(first);
  }

  static RpcEndpoints connect(NetworkFile file) {
    try {
      return RpcEndpoints.open(RpcConfig.of(file.rpc(), file.chainId()));
    } catch (RpcException.Unavailable e) {
      throw new RpcException.Unavailable(
          e.getMessage() + ". To replace the endpoints, run assay network rpc URL.", e);
    }
  }

  void print(Object result, String text) {
    command.commandLine().getOut().println(json ? Json.write(result) : text);
  }

  void progress(String line) {
    command.commandLine().getErr().println("  " + line);
  }
}
