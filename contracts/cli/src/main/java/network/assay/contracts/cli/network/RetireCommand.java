package network.assay.contracts.cli.network;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.SignerChoice;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay network retire}. */
@Command(
    name = "retire",
    sortOptions = false,
    description = {
      "Remove your node after its seat was handed over, and take its stake back.",
      "After the unbonding delay, the same command withdraws the stake."
    })
final class RetireCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SEAT",
      description = "One of oracle-1 to oracle-4, or panel-1 to panel-4.")
  private String seatName = "";

  @Mixin private FolderOptions options = new FolderOptions();

  @Override
  public Integer call() throws IOException {
    Seat seat = Seat.named(seatName);
    TeamFolder folder = options.open();
    NetworkFile file = NetworkFile.read(folder.networkFile());
    try (RpcEndpoints rpc = FolderOptions.connect(file)) {
      TxSigner operator =
          SignerChoice.openFile(folder.root().resolve(TeamFolder.OPERATOR_KEY), null);
      TeamFunds funds = new TeamFunds(folder, rpc, operator, options::progress);
      Seating seating = new Seating(funds, Map.of());
      Address key = seating.ownKey(seat);
      if (seating.isOwn(seat) || seating.seated().contains(key)) {
        throw new ConfigProblem(
            "Your node still has the seat %s. Complete its assay network hand-over first."
                .formatted(seat.name()));
      }
      if (!new LostKeys(folder).replaced().contains(key)) {
        requireNoDuties(funds.chain(), key);
      }
      List<Outcome.Wait> waits = new OldStakes(funds).takeBack(List.of(key));
      TeamServices services = new TeamServices(folder);
      if (services.has(seat.name())) {
        services.remove(seat.name());
      }
      Outcome outcome =
          Outcome.of(waits, "Your former node is retired. Stop it with: " + services.upCommand());
      options.print(outcome, outcome.next());
    }
    return 0;
  }

  /** A replaced committee still finishes its jobs and audits, and needs a quorum for them. */
  private static void requireNoDuties(Chain chain, Address key) {
    CommitteeCalls calls = chain.contracts().committee();
    for (long epoch = calls.currentEpoch() - 1; epoch > 0; epoch--) {
      long untilS =
          new ContractReader(chain.rpc())
              .read(chain.deployment().committee(), OracleCommitteeAbi.answersUntil(epoch));
      if (untilS >= chain.nowS() && calls.committee(epoch).keys().contains(key)) {
        throw new ConfigProblem(
            "Its former committee still needs this node. Run this command again after %s."
                .formatted(Instant.ofEpochSecond(untilS)));
      }
    }
  }
}
