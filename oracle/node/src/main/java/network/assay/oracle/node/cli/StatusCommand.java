package network.assay.oracle.node.cli;

import static java.util.stream.Collectors.joining;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.operate.Gas;
import network.assay.oracle.node.operate.OperatorStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the status of the running node. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description =
        "Show the running node's participation, pay, gas balance, stake at risk, peers and "
            + "clock. Exits with 0 only if it is UP.")
public final class StatusCommand implements Callable<Integer> {
  @Mixin private NodeOptions options = new NodeOptions();

  @Override
  public Integer call() {
    try (NodeClient node = NodeClient.of(options.read())) {
      OperatorStatus now = node.get("/operator/status", OperatorStatus.class);
      options.print(now, out -> print(now, out));
      return now.health().equals("UP") ? 0 : 1;
    }
  }

  static void print(OperatorStatus now, PrintWriter out) {
    out.println(now.health() + "  oracle " + now.oracle());
    now.reasons().forEach(reason -> out.println("  " + reason));
    out.printf(
        "  height   %d of epoch %d, round %d; chain at block %d%n",
        now.height(), now.epoch(), now.round(), now.chainBlock());
    OperatorStatus.Duty duty = now.duty();
    out.printf(
        "  duty     %s; %d jobs being verified, %d being reported; %d of %d missed in 30 days (%s %%)%n",
        switch (duty.role()) {
          case ON_DUTY -> "one of " + duty.members();
          case DRAINING -> "draining";
          case NOT_SEATED -> "none: not in the current committee";
        },
        duty.jobsJudging(),
        duty.jobsReporting(),
        duty.missed(),
        duty.decided(),
        BigDecimal.valueOf(duty.missedBps(), 2));
    now.auditBacklog()
        .ifPresent(
            count -> out.println("  audits   " + count + " responses wait for their re-run"));
    now.auditWaits()
        .orElse(Map.of())
        .forEach((wait, count) ->
            out.printf("  waiting  for %s, in %d of the windows%n", wait.subject, count));
    now.questions().ifPresent(counts -> out.println("  answers  " + questions(counts)));
    out.println("  pay      " + now.credit().map(StatusCommand::pay).orElse("not known"));
    out.println("  gas      " + now.gas().map(StatusCommand::gas).orElse("not checked yet"));
    out.println("  at risk  " + now.stake().map(StatusCommand::stake).orElse("not checked yet"));
    out.println("  appeals  " + now.appeals().map(StatusCommand::appeals).orElse("not known"));
    now.models().orElse(List.of()).forEach(model -> out.println("  model    " + model(model)));
    now.peers().forEach(peer -> out.println("  peer     " + peer(peer)));
    long aheadS = now.clock().aheadS();
    out.printf(
        "  clock    %d s %s the newest block%n",
        Math.abs(aheadS), aheadS < 0 ? "behind" : "ahead of");
    OperatorStatus.SignOnce signed = now.signOnce();
    out.printf(
        "  signed   %d reports, the last at height %d of epoch %d; %s%n",
        signed.reportsSigned(),
        signed.lastHeight(),
        signed.lastEpoch(),
        signed.contradictions() == 0
            ? "never two for one height"
            : signed.contradictions() + " CONTRADICTIONS: another process has this key, stop it");
  }

  private static String questions(OperatorStatus.Questions counts) {
    return "questions: %d open; since the start %d delivered, %d refused, %d expired%s"
        .formatted(
            counts.open(),
            counts.delivered(),
            counts.refused(),
            counts.expired(),
            counts.refused() + counts.expired() == 0 ? "" : " (the log gives the reasons)");
  }

  private static String model(ModelLoader.Model model) {
    return model.name()
        + "  "
        + switch (model.state()) {
          case NOT_LISTED -> "not listed on chain";
          case LOADING -> "loading: " + model.detail();
          case READY ->
              (model.detail().isEmpty() ? "ready" : "ready; " + model.detail())
                  + model.audits().map(setup -> "; audited " + setup.describe()).orElse("");
          case FAILED -> "FAILED: " + model.detail();
        };
  }

  private static String pay(BigInteger credit) {
    return Amounts.dollars(credit)
        + " in the operator's credit; assay oracle bond withdraw collects it";
  }

  private static String gas(Gas gas) {
    return ether(gas.balanceWei())
        + " ETH, "
        + ether(gas.perDayWei())
        + " a day"
        + gas.runwayDays()
            .map(days -> ": enough for " + days + " days")
            .orElse(gas.perDayWei().signum() == 0 ? ": nothing spent yet" : "");
  }

  private static String ether(BigInteger wei) {
    return new BigDecimal(wei, 18)
        .setScale(6, RoundingMode.DOWN)
        .stripTrailingZeros()
        .toPlainString();
  }

  private static String stake(OperatorStatus.Stake stake) {
    if (stake.punished()) {
      return "nothing left: the key is permanently banned for equivocation";
    }
    String free =
        stake.unbondingFromS() == 0
            ? ""
            : "; %s unbonding, withdrawable from %s"
                .formatted(
                    Amounts.dollars(stake.unbonding()),
                    Instant.ofEpochSecond(stake.unbondingFromS()));
    return Amounts.dollars(stake.atRisk())
        + (stake.atRisk().subtract(stake.unbonding()).compareTo(stake.wanted()) < 0
            ? ", and %s is required (assay oracle bond stake)"
                .formatted(Amounts.dollars(stake.wanted()))
            : " if this key contradicts itself")
        + free
        + (stake.removed() ? "; REMOVED from every committee" : "");
  }

  private static String appeals(List<OperatorStatus.Appeal> waiting) {
    return waiting.isEmpty()
        ? "none waits for this key's vote"
        : waiting.stream()
            .map(each -> "job " + each.job() + " until " + Instant.ofEpochSecond(each.voteUntilS()))
            .collect(joining(", ", "WAIT FOR YOUR VOTE: ", ""));
  }

  private static String peer(OperatorStatus.Peer peer) {
    return peer.oracle()
        + (peer.connected() ? "  connected" : "  NOT CONNECTED")
        + (peer.heardAgoS() < 0
            ? ", no message yet"
            : ", last message " + peer.heardAgoS() + " s ago")
        + (peer.height() == 0 ? "" : ", height " + peer.height() + " of epoch " + peer.epoch())
        + (peer.member() ? "" : ", not in the current committee");
  }
}
