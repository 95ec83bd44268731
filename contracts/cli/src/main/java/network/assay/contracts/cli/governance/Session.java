package network.assay.contracts.cli.governance;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.Launcher;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.governance.GovernanceHistory;
import network.assay.contracts.client.governance.Governor;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Proposals;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.EndpointList;
import network.assay.contracts.support.ShellWords;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** One command's connection to a network, and its output. */
final class Session implements AutoCloseable {
  private static final Set<String> REPEATED =
      Set.of("--network", "--rpc", "--deployment", "--state", "--key", "--password-file", "--safe");
  private final CommandSpec command;
  private final NetworkOptions options;
  private final Optional<NetworkFile> network;
  private final Optional<Path> book;
  private final Deployment at;
  private final RpcEndpoints rpc;
  private @Nullable GovernanceHistory history;

  Session(
      CommandSpec command,
      NetworkOptions options,
      Optional<NetworkFile> network,
      Optional<Path> book,
      Deployment at,
      RpcEndpoints rpc) {
    this.command = command;
    this.options = options;
    this.network = network;
    this.book = book;
    this.at = at;
    this.rpc = rpc;
  }

  /** Runs another {@code assay} command in this process, and returns its exit code. */
  int run(List<String> arguments) {
    return command.root().commandLine().execute(arguments.toArray(String[]::new));
  }

  Optional<NetworkFile> network() {
    return network;
  }

  /** Empty if the network was named by its address. */
  Optional<Path> book() {
    return book;
  }

  Deployment deployment() {
    return at;
  }

  RpcEndpoints rpc() {
    return rpc;
  }

  AssayContracts contracts() {
    return new AssayContracts(rpc, at);
  }

  Governor governor() {
    return new Governor(rpc, at);
  }

  /** A file in the state folder that belongs to this chain. */
  Path stateFile(String name) {
    return options.state().resolve(at.chainId() + "-" + name);
  }

  /** The events since the deployment. They are read once for each command. */
  GovernanceHistory history() {
    if (history == null) {
      history = GovernanceHistory.readKept(rpc, at, stateFile("events"));
    }
    return history;
  }

  List<Proposal> proposals() {
    return new Proposals(rpc, at).all(history());
  }

  /** The proposal with this id or id prefix. */
  Proposal find(String id) {
    String prefix = id.toLowerCase(Locale.ROOT);
    if (!prefix.matches("0x[0-9a-f]{8,64}")) {
      throw usage("Expected a proposal's id, or at least its first 8 digits after 0x.");
    }
    if (prefix.length() == 2 + 2 * Bytes32.SIZE) {
      Optional<Proposal> pending = new Proposals(rpc, at).findPending(Bytes32.fromHex(prefix));
      if (pending.isPresent()) {
        return pending.get();
      }
    }
    List<Proposal> matches =
        proposals().stream().filter(each -> each.id().hex().startsWith(prefix)).toList();
    if (matches.size() != 1) {
      throw new GovernanceException(
          "%s the id %s. See ./assay governance ls --all."
              .formatted(matches.isEmpty() ? "No proposal has" : "Several proposals have", prefix));
    }
    return matches.getFirst();
  }

  /** Another command, with this one's options for the network and the key. */
  String command(String words) {
    StringBuilder line = new StringBuilder(Launcher.printed(words));
    for (OptionSpec option : command.commandLine().getParseResult().matchedOptionsSet()) {
      if (REPEATED.contains(option.longestName())) {
        for (String value : option.originalStringValues()) {
          boolean isSecret = option.longestName().equals("--rpc") && mayHoldApiKey(value);
          line.append(
              " %s %s".formatted(option.longestName(), isSecret ? "URL" : ShellWords.quote(value)));
        }
      }
    }
    return line.toString();
  }

  private static boolean mayHoldApiKey(String endpoints) {
    List<URI> urls = EndpointList.parse(endpoints);
    return !DescriptionFile.withoutApiKeys(urls).equals(urls);
  }

  ParameterException usage(String message) {
    return new ParameterException(command.commandLine(), message);
  }

  /** Progress goes to standard error, so that standard output stays one JSON value. */
  void progress(String line) {
    command.commandLine().getErr().println(line);
  }

  /** Prints a line of the result, unless the output is JSON. */
  void text(String line) {
    if (!options.json()) {
      command.commandLine().getOut().println(line);
    }
  }

  /** Prints the result if the output is JSON. */
  void json(Object result) {
    if (options.json()) {
      command.commandLine().getOut().println(Json.write(result));
    }
  }

  @Override
  public void close() {
    rpc.close();
  }
}
