package network.assay.oracle.node.cli;

import java.math.BigInteger;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.bond.Dollars;
import network.assay.oracle.node.dispute.ManualVotes.Ruling;
import network.assay.oracle.node.error.OracleProblem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Casts a vote that the operator decided by hand, for appeals that software cannot judge. */
@Command(
    name = "vote",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Cast a vote that you decided yourself. 'panel judge' shows what to examine.",
      "If the panel confirms the first verdict, the challenger loses the bond. FRAUD "
          + "slashes the provider."
    })
final class PanelVoteCommand implements Runnable {
  @ParentCommand private PanelCommand panel = new PanelCommand();

  @Parameters(index = "0", paramLabel = "JOB", description = "The job id, as shown by 'panel ls'.")
  private String job = "";

  @Parameters(
      index = "1",
      paramLabel = "VERDICT",
      description = "OK, PARTIAL, FAILED, FRAUD, NO_EVIDENCE or INCONCLUSIVE.")
  private VerdictCode verdict = VerdictCode.INCONCLUSIVE;

  @Mixin private PanelOptions options = new PanelOptions();

  @Option(
      names = "--why",
      required = true,
      paramLabel = "TEXT",
      description = "Your reasons. Only their hash is stored on chain, so keep the text.")
  private String why = "";

  @Option(
      names = "--paid",
      paramLabel = "DOLLARS",
      description = "The provider's pay for a PARTIAL verdict. OK pays the full price.")
  private @Nullable String paid;

  @Override
  public void run() {
    panel.vote(options, job, (_, votes, appeal) -> ruling(appeal, votes.shown(appeal)));
  }

  private Ruling ruling(Appeal appeal, Shown shown) {
    if ((verdict == VerdictCode.PARTIAL) != (paid != null)) {
      throw new OracleProblem(
          "--paid DOLLARS is required for PARTIAL, and not allowed for other verdicts.");
    }
    BigInteger pay =
        paid != null
            ? Dollars.parse(paid)
            : verdict == VerdictCode.OK ? shown.price() : BigInteger.ZERO;
    return new Ruling(appeal, shown, verdict, pay, why);
  }
}
