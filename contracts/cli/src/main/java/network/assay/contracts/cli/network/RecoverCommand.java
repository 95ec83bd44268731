package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.governance.SafeOptions;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.ConfigProblem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay network recover}. */
@Command(
    name = "recover",
    sortOptions = false,
    description = {
      "Replace your nodes after their data was lost: create keys, seat them, take the old stakes back, and resolve uncleared windows.",
      "Repeat it without --yes at the dates that it prints."
    })
final class RecoverCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SEAT",
      description = "A lost node, such as oracle-2. Default: the whole machine, with its provider.")
  private List<String> seats = List.of();

  @Option(names = "--yes", description = "Give up the keys of the nodes that do not answer.")
  private boolean yes;

  @Option(
      names = "--eth",
      paramLabel = "AMOUNT",
      description = "The ETH for each new key. Default: by the gas price.")
  private Optional<String> eth = Optional.empty();

  @Mixin private FolderOptions options = new FolderOptions();
  @Mixin private TeamKey key = new TeamKey();
  @Mixin private SafeOptions safe = new SafeOptions();

  @Override
  public Integer call() throws IOException {
    List<Seat> named = seats.stream().map(Seat::named).toList();
    TeamFolder folder = options.open();
    folder.awaitEarlierStep(options::progress);
    NetworkFile file = NetworkFile.read(folder.networkFile());
    try (RpcEndpoints rpc = FolderOptions.connect(file)) {
      TeamFunds funds = new TeamFunds(folder, rpc, key.open(file), options::progress);
      BigInteger weiEach = funds.weiEach(eth);
      Recovery recovery = new Recovery(funds, new Governing(funds, safe.file()));
      List<Seat> lost = recovery.lost(named);
      if (yes && !lost.isEmpty()) {
        recovery.createKeys(lost, named.isEmpty(), weiEach);
      } else if (!new LostKeys(folder).hasBegun()) {
        throw new ConfigProblem(whyNotBegun(lost));
      } else if (!lost.isEmpty() && new LostKeys(folder).created().isEmpty()) {
        options.progress(whyNotBegun(lost));
      }
      Outcome outcome = recovery.advance(weiEach);
      options.print(outcome, outcome.next());
    }
    return 0;
  }

  private String whyNotBegun(List<Seat> lost) {
    if (!lost.isEmpty()) {
      return "These nodes do not answer: %s. If their data is lost, add --yes to replace their keys."
          .formatted(lost.stream().map(Seat::name).collect(Collectors.joining(", ")));
    }
    return seats.isEmpty()
        ? "A node of this machine still answers. To replace single nodes, name their seats."
        : String.join(", ", seats)
            + " still answers, or is no seated node of the Compose file. Stop it first. For a node on another machine, create keys there, and use hand-over.";
  }
}
