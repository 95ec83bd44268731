package network.assay.contracts.cli.governance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.deploy.Upgrade;
import network.assay.contracts.protocol.Address;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs {@code assay deploy --upgrade}, and writes the proposal that is due for a Safe. */
@Command(
    name = "upgrade",
    sortOptions = false,
    description =
        "Add this release's new and fixed contracts. Each run takes the steps that are due.")
final class UpgradeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private SignerOptions signer = new SignerOptions();

  @Override
  public Integer call() {
    try (Session session = network.open(spec)) {
      if (session.network().isEmpty() || signer.hasKey()) {
        throw session.usage("An upgrade needs --network FILE, whose signer creates the contracts.");
      }
      Optional<SafeFile> safe = signer.safe();
      Address deployer = session.network().get().signer().open(System.getenv()).address();
      if (safe.isPresent() && session.contracts().governance().isProposer(deployer)) {
        throw session.usage(
            "The signer is a proposer and would propose at once. Leave out --safe.");
      }
      int code = session.run(deployArguments(session));
      if (code == 0 && safe.isPresent() && !signer.planOnly()) {
        write(session, deployer, safe.get());
      }
      return code;
    }
  }

  private List<String> deployArguments(Session session) {
    List<String> arguments = new ArrayList<>();
    arguments.addAll(
        List.of("deploy", "--network", network.networkFile().orElseThrow().toString()));
    Path book = session.book().orElseThrow();
    arguments.addAll(List.of("--upgrade", book.toString()));
    arguments.addAll(List.of("--state", network.state().toString()));
    arguments.addAll(List.of("--out", newBook(book, session.deployment().chainId()).toString()));
    arguments.add(signer.planOnly() ? "--plan" : "--yes");
    if (network.json()) {
      arguments.add("--json");
    }
    return arguments;
  }

  /** The usual name, unless the old address book has it from an earlier upgrade. */
  private static Path newBook(Path old, long chainId) {
    Path usual = old.resolveSibling(chainId + "-upgraded.json");
    return usual.equals(old) ? old.resolveSibling(chainId + "-upgraded-2.json") : usual;
  }

  private static void write(Session session, Address deployer, SafeFile safe) {
    NetworkFile file = session.network().orElseThrow();
    Upgrade upgrade =
        new Upgrade(session.rpc(), deployer, session.deployment(), file.plan(deployer));
    for (Upgrade.Proposal proposal : upgrade.proposals()) {
      if (proposal.state() == Upgrade.State.UNPROPOSED) {
        ContractCall call = new ContractCall(proposal.timelock(), proposal.data().orElseThrow());
        session.governor().simulate(safe.safe(), call);
        Path written =
            safe.write(
                session.deployment().chainId(),
                "upgrade-" + proposal.name(),
                proposal.calls(),
                List.of(call));
        session.progress("Wrote " + written + ". Import it in the Safe's Transaction Builder.");
      }
    }
  }
}
