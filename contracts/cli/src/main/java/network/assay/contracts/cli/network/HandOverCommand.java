package network.assay.contracts.cli.network;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.governance.SafeOptions;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay network hand-over}. */
@Command(
    name = "hand-over",
    sortOptions = false,
    description = {
      "Give a seat to an outside operator's node: fund it, publish its address and propose the change.",
      "After the delay, the same command checks the node and completes the change."
    })
final class HandOverCommand implements Callable<Integer> {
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

  @Mixin private FolderOptions options = new FolderOptions();
  @Mixin private TeamKey key = new TeamKey();
  @Mixin private SafeOptions safe = new SafeOptions();

  @Override
  public Integer call() throws IOException {
    Seat seat = Seat.named(seatName);
    Optional<Address> wallet = operator.map(Units::address);
    TeamFolder folder = options.open();
    NetworkFile file = NetworkFile.read(folder.networkFile());
    NetworkFile.Oracle node =
        entry.equals("own")
            ? folder.node(seat, file.coordinator().orElseThrow().getHost())
            : newcomer();
    try (RpcEndpoints rpc = FolderOptions.connect(file)) {
      TeamFunds funds = new TeamFunds(folder, rpc, key.open(file), options::progress);
      Outcome outcome =
          new HandOver(funds, new Governing(funds, safe.file()), seat, node)
              .advance(wallet, funds.weiEach(eth));
      options.print(outcome, outcome.next());
    }
    return 0;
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
