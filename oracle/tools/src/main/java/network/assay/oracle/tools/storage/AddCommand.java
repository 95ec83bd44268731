package network.assay.oracle.tools.storage;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.oracle.tools.rewards.RewardsCommand;
import network.assay.oracle.tools.rewards.SponsorTerms;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay storage add}. */
@Command(
    name = "add",
    description = {
      "Pay devices to keep a file of up to 4 GiB, and send it to them through the oracles.",
      "Devices and oracles can read the file, so encrypt a private one first.",
      "A tenth is the network's fee, and nothing is refunded. Running the command again pays nothing, and sends the file to more devices."
    })
final class AddCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "FILE", description = "The file to keep.")
  private Path path = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "DOLLARS",
      description = "The amount that its holders share, at least 1.")
  private String dollars = "";

  @Option(
      names = "--weeks",
      description = "Keep it for this many weeks after the current one. Default: ${DEFAULT-VALUE}.")
  private int weeks = 4;

  @Option(
      names = "--copies",
      description = "Keep sending until this many devices hold it. Default: ${DEFAULT-VALUE}.")
  private int copies = 1;

  @Option(
      names = "--renew",
      description = "Pay for a new sponsorship although one for this file is running.")
  private boolean renew;

  @Option(
      names = "--class",
      paramLabel = "NAME",
      description = "The class of the devices. Default: ${DEFAULT-VALUE}.")
  private String className = "measured-storage";

  @Mixin private SponsorTerms terms = new SponsorTerms();
  @Mixin private WalletOptions wallet = new WalletOptions();

  record Added(
      long id, Bytes32 root, long bytes, BigInteger budget, long untilS, List<Address> holders) {}

  @Override
  public void run() {
    BigInteger amount = Units.baseUnits(dollars);
    List<Address> named = terms.providers(RewardCalls.PROVIDERS_MAX - Sponsorship.FILE_ENTRIES);
    SponsorTerms.require(amount, weeks, RewardCalls.WEEKS_MAX - 1);
    if (copies < 0) {
      throw new ConfigProblem("--copies must not be negative.");
    }
    NetworkDescription network = wallet.requireDescription();
    SourceFile source = hash();
    String command =
        "storage add %s %s %d %s".formatted(source.content().root(), amount, weeks, named);
    SponsoredFile file =
        wallet.call(command, operation -> sponsor(operation, source.content(), amount, named));
    List<Address> holders =
        wallet.read(chain -> new Seeding(network, chain, wallet).run(file, source, copies));
    var added =
        new Added(
            file.id(),
            file.content().root(),
            file.content().bytes(),
            file.sponsorship().budget(),
            file.untilS(),
            holders);
    wallet.print(
        new WalletOptions.Result(
            added,
            "File %d has %d holder(s), who share %s until %s.%nFetch it before then with: assay storage fetch %d FILE"
                .formatted(
                    file.id(),
                    holders.size(),
                    Amounts.dollars(added.budget()),
                    Instant.ofEpochSecond(file.untilS()),
                    file.id())));
  }

  private SourceFile hash() {
    try {
      return SourceFile.hash(path, wallet::progress);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + path + ": " + e.getMessage(), e);
    }
  }

  private SponsoredFile sponsor(
      Operation operation, FileRef content, BigInteger amount, List<Address> named) {
    Chain chain = operation.chain();
    if (!SponsorTerms.published(chain, className).measures(MeasuredField.Quantity.FILES)) {
      throw new ConfigProblem("Devices of the class " + className + " keep no files.");
    }
    long nowS = chain.nowS();
    Optional<SponsoredFile> running =
        StorageCommand.filesOf(chain, operation.account()).reversed().stream()
            .filter(file -> file.content().equals(content) && file.isKeptAt(nowS))
            .findFirst();
    if (running.isPresent() && !renew) {
      wallet.progress(
          "This is file %d, which is paid for. To pay for new terms, add --renew."
              .formatted(running.get().id()));
      return running.get();
    }
    // The contract counts the current week, of which little may be left.
    Sponsorship made =
        SponsorTerms.pay(
            operation, className, amount, weeks + 1, Sponsorship.naming(content, named));
    return SponsoredFile.of(made, RewardsCommand.calls(chain).weekS()).orElseThrow();
  }
}
