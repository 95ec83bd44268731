package network.assay.oracle.node.cli;

import static network.assay.contracts.support.AtomicWriter.Option.NEVER_REPLACE;
import static network.assay.contracts.support.AtomicWriter.Option.OWNER_ONLY;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.node.bond.BondService;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.dispute.ManualVotes;
import network.assay.oracle.node.dispute.ManualVotes.Ruling;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.evidence.AppealEvidence;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Commands for an oracle that is selected for an appeal panel, which reviews a verdict. */
@Command(
    name = "panel",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    subcommands = {PanelJudgeCommand.class, PanelVoteCommand.class},
    description =
        "Handle appeals for which this oracle was selected. A panel member that does not "
            + "vote loses stake.")
public final class PanelCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      required = true,
      scope = ScopeType.INHERIT,
      description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print the result as JSON.")
  private boolean json;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A subcommand is missing: ls, judge, vote or evidence.");
  }

  @Command(
      name = "ls",
      mixinStandardHelpOptions = true,
      description = "List this key's open appeals, whether or not it has voted.")
  void ls() {
    List<Appeal> appeals =
        new OperatorAccess(config, null, null, 1)
            .ask(session -> new ManualVotes(session.contracts(), session.key()).appeals());
    if (json) {
      print(Json.writePretty(Map.of("cases", appeals.stream().map(PanelCommand::view).toList())));
    } else if (appeals.isEmpty()) {
      print("no open case has this key in its panel\n");
    } else {
      appeals.forEach(appeal -> print(line(appeal) + "\n"));
    }
  }

  @Command(
      name = "evidence",
      mixinStandardHelpOptions = true,
      description = {
        "Export the running node's evidence of a job for the members of its appeal panel.",
        "The file contains the job's input and, for a chat, the response. Share it only "
            + "with the panel."
      })
  void evidence(
      @Parameters(paramLabel = "JOB", description = "The job id.") String job,
      @Parameters(paramLabel = "FILE", description = "Output file, which must not exist.")
          Path file) {
    if (!job.matches("[0-9]{1,20}")) {
      throw new OracleProblem("A job id must be in decimal digits, but is " + job + ".");
    }
    try (NodeClient node = NodeClient.of(OracleConfig.read(config, System.getenv()))) {
      byte[] bytes = node.bytes("/operator/evidence/" + job, AppealEvidence.BYTES_MAX);
      AtomicWriter.with(OWNER_ONLY, NEVER_REPLACE).write(file, bytes);
      print(
          json
              ? Json.writePretty(Map.of("job", job, "bytes", bytes.length))
              : "%d bytes of evidence in %s%n".formatted(bytes.length, file));
    } catch (IOException e) {
      throw new OracleProblem("cannot write " + file + ": " + e, e);
    }
  }

  /** The strategy with which a subcommand decides an appeal. It throws if it cannot decide. */
  interface Member {
    Ruling rule(OperatorAccess.Session session, ManualVotes votes, Appeal appeal);
  }

  /** Lets {@code member} decide the job's appeal, then sends and prints the vote. */
  void vote(PanelOptions options, String job, Member member) {
    Ruling ruling =
        options
            .access(config)
            .act((session, sender) -> {
              ManualVotes votes = new ManualVotes(session.contracts(), session.key());
              Ruling made = member.rule(session, votes, votes.waiting(job));
              BondService.await(sender, votes.intent(made), PanelOptions.TIMEOUT);
              return made;
            });
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("job", job);
    view.put("verdict", ruling.verdict().name());
    view.put("paid", ruling.paid().toString());
    view.put("why", ruling.why());
    print(
        json ? Json.writePretty(view) : "voted %s: %s%n".formatted(ruling.verdict(), ruling.why()));
  }

  private static Map<String, Object> view(Appeal appeal) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("job", JobIds.text(appeal.challenge().jobId()));
    view.put("case", appeal.last().number());
    view.put("challenger", appeal.last().challenger().hex());
    view.put("complainsOfResult", appeal.challenge().complaint().isPresent());
    view.put("voteUntilS", appeal.last().voteUntil());
    view.put("voted", appeal.hasVoted());
    return view;
  }

  private static String line(Appeal appeal) {
    return "job %s  %s  by %s  %s"
        .formatted(
            JobIds.text(appeal.challenge().jobId()),
            appeal.challenge().complaint().isPresent()
                ? "complaint of a result"
                : "doubt of the work",
            Instant.ofEpochSecond(appeal.last().voteUntil()),
            appeal.hasVoted() ? "voted" : "waits for your vote");
  }

  private void print(String text) {
    spec.commandLine().getOut().print(text);
    spec.commandLine().getOut().flush();
  }
}
