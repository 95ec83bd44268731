package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.SignerChoice;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay network hand-over}. */
@Command(
    name = "hand-over",
    sortOptions = false,
    description = {
      "Give a seat to an outside operator's node: fund it, publish its address and propose the change.",
      "After the delay, the same command checks the node and completes the change."
    })
final class HandOverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "SEAT",
      description = "One of oracle-1 to oracle-4, or panel-1 to panel-4.")
  private String seatName = "";

  @Parameters(
      index = "1",
      paramLabel = "ENTRY",
      description =
          "The line of JSON that the newcomer's 'oracle init' printed, or own for your own node.")
  private String entry = "";

  @Option(
      names = "--operator",
      paramLabel = "ADDRESS",
      description = "Give this wallet of the newcomer the stake and its gas.")
  private Optional<String> operator = Optional.empty();

  @Option(
      names = "--eth",
      paramLabel = "AMOUNT",
      description = "The ETH for each of its accounts. Default: by the gas price.")
  private Optional<String> eth = Optional.empty();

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

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The team's key. Default: the one that 'network init' was given.")
  private Optional<Path> key = Optional.empty();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password of --key. Default: $ASSAY_KEY_PASSWORD.")
  private Optional<Path> password = Optional.empty();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Seat seat = Seat.named(seatName);
    Optional<Address> wallet = operator.map(Units::address);
    if (!Files.exists(root.resolve(TeamFolder.NETWORK_FILE))) {
      throw new ConfigProblem(
          "There is no %s. Name the folder of 'network init' with --folder."
              .formatted(root.resolve(TeamFolder.NETWORK_FILE)));
    }
    NetworkFile file = NetworkFile.read(root.resolve(TeamFolder.NETWORK_FILE));
    TeamFolder folder = folder(file.chainId());
    NetworkFile.Oracle node =
        entry.equals("own")
            ? folder.node(seat, file.coordinator().orElseThrow().getHost())
            : newcomer();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(file.rpc(), file.chainId()))) {
      TeamFunds funds =
          new TeamFunds(
              folder,
              rpc,
              key.map(given -> SignerChoice.openFile(given, password.orElse(null)))
                  .orElseGet(() -> file.signer().open(System.getenv())),
              line -> spec.commandLine().getErr().println("  " + line));
      HandOver.Outcome outcome =
          new HandOver(funds, seat, node, governanceOptions(folder))
              .advance(wallet, funds.weiEach(eth));
      spec.commandLine().getOut().println(json ? Json.write(outcome) : outcome.next());
    }
    return 0;
  }

  /**
   * An upgrade's address book is written before its timelock ends, so only the team knows which is
   * in use.
   */
  private TeamFolder folder(long chainId) {
    TeamFolder first = new TeamFolder(root, chainId);
    Path upgraded = first.book().resolveSibling(chainId + "-upgraded.json");
    if (book.isEmpty() && Files.exists(upgraded)) {
      throw new ConfigProblem(
          upgraded + " exists. Name the address book in use with --deployment.");
    }
    return book.map(given -> new TeamFolder(root, given)).orElse(first);
  }

  /** The governance commands run in the team's folder, so their paths are absolute. */
  private List<String> governanceOptions(TeamFolder folder) {
    if (password.isPresent() && key.isEmpty()) {
      throw new ConfigProblem("--password-file needs --key.");
    }
    List<String> options = new ArrayList<>();
    options.add("--network=" + TeamFolder.NETWORK_FILE);
    options.add("--deployment=" + folder.book().toAbsolutePath());
    key.ifPresent(file -> options.add("--key=" + file.toAbsolutePath()));
    password.ifPresent(file -> options.add("--password-file=" + file.toAbsolutePath()));
    return options;
  }

  private NetworkFile.Oracle newcomer() {
    NetworkFile.Oracle node = Json.read(entry, NetworkFile.Oracle.class, "ENTRY");
    if (node.address().isEmpty()) {
      throw new ConfigProblem(
          "ENTRY has no address. The newcomer must give 'oracle init' its --address.");
    }
    return node;
  }
}
