package network.assay.oracle.node.cli;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.read.Responses;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows how a job or a consensus height was decided, and what each oracle observed. */
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    description =
        "Show how a job or a height was decided: observations, verdict, consensus round, "
            + "report, transaction and payment.",
    footer = {
      "",
      "Examples, for a job and for height 17 of epoch 3:",
      "  assay oracle explain 6917529027641081856 --config oracle.json",
      "  assay oracle explain 3/17 --config oracle.json"
    })
public final class ExplainCommand implements Callable<Integer> {
  private static final Pattern JOB = Pattern.compile("[0-9]{1,20}");
  private static final Pattern HEIGHT = Pattern.compile("[0-9]{1,20}/[0-9]{1,20}");

  @Parameters(
      paramLabel = "JOB-or-EPOCH/HEIGHT",
      description = "A job id, or an epoch and a height.")
  private String what = "";

  @Mixin private NodeOptions options = new NodeOptions();

  @Override
  public Integer call() {
    boolean height = HEIGHT.matcher(what).matches();
    if (!height && !JOB.matcher(what).matches()) {
      throw new OracleProblem(
          "Give a job id in decimal digits, or EPOCH/HEIGHT such as 3/17, not %s."
              .formatted(what.substring(0, Math.min(60, what.length()))));
    }
    try (NodeClient node = NodeClient.of(options.read())) {
      if (height) {
        Responses.Report report = node.get("/v1/reports/" + what, Responses.Report.class);
        options.print(report, out -> print(report, out));
      } else {
        Responses.Job job = node.get("/v1/jobs/" + what, Responses.Job.class);
        options.print(job, out -> print(job, out));
      }
    }
    return 0;
  }

  private static void print(Responses.Job job, PrintWriter out) {
    out.println("job " + job.jobId() + " is " + job.phase() + ": " + job.note());
    job.verdict().ifPresent(v -> out.println("  verdict " + text(v)));
    if (job.verdict().isEmpty()) {
      out.println(
          "  no verdict yet" + job.own().map(v -> "; this oracle found " + text(v)).orElse(""));
    }
    job.decided()
        .ifPresent(d ->
            out.printf(
                "  decided at height %d of epoch %d, round %d, by %d oracles, with %d other jobs%n",
                d.height(), d.epoch(), d.round(), d.agreedBy().size(), d.count() - 1));
    job.observed()
        .forEach(o ->
            out.println(
                "  seen by "
                    + o.oracle().map(Object::toString).orElse("nobody known")
                    + switch (o.view()) {
                      case AGREED -> ": the same";
                      case OTHER_EVIDENCE -> ": the same verdict over other evidence";
                      case OTHER_VERDICT -> ": another verdict";
                      case UNSIGNED -> ": a non-member's signature, which was ignored";
                    }
                    + (o.attempt() > 1 ? " (attempt " + o.attempt() + ")" : "")));
    job.findings().forEach(finding -> out.println("  why     " + finding));
    job.evidence().ifPresent(e -> out.println("  bundle  " + e.bundleHash()));
    job.report().ifPresent(p -> out.println("  report  " + text(p)));
    job.events()
        .forEach(e ->
            out.println(
                "  chain   " + Instant.ofEpochSecond(e.place().atS()) + " " + e.name() + money(e)));
  }

  private static String money(Responses.Event event) {
    Object paid = event.values().get("paid");
    return paid == null ? "" : ", paid " + Amounts.dollars(new BigInteger(paid.toString()));
  }

  private static String text(Responses.Verdict verdict) {
    return verdict.code() + ", pays " + Amounts.dollars(new BigInteger(verdict.paid()));
  }

  private static String text(Responses.Place place) {
    return "in block "
        + place.block()
        + " at "
        + Instant.ofEpochSecond(place.atS())
        + (place.transaction().isEmpty() ? "" : ", transaction " + place.transaction());
  }

  private static void print(Responses.Report report, PrintWriter out) {
    out.printf(
        "height %d of epoch %d: %d jobs, decided in round %d%n",
        report.height(), report.epoch(), report.jobs().size(), report.round());
    out.println(
        "  by      "
            + report.agreedBy().stream().map(Object::toString).collect(Collectors.joining(" ")));
    out.println("  digest  " + report.digest());
    out.println("  report  " + report.place().map(ExplainCommand::text).orElse("not on chain yet"));
    report
        .jobs()
        .forEach(job -> out.println("  job     " + job.jobId() + ": " + text(job.verdict())));
  }
}
