package network.assay.oracle.node.cli;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.wallet.RecipientOption;
import network.assay.oracle.node.bond.BondState;
import network.assay.oracle.node.bond.BondTarget;
import network.assay.oracle.node.error.OracleProblem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Leaves the committee, unbonds the stake and withdraws it to a wallet. */
@Command(
    name = "exit",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Leave the committee permanently and recover the stake. Prints the dates and amounts.",
    footer = {
      "",
      "Without --yes, the command only shows its plan. Run 'assay oracle drain' first, "
          + "and keep the node running until the committee no longer needs it. Run the "
          + "command once to leave, and again when the stake has unbonded."
    })
public final class ExitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--config", required = true, description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Option(
      names = "--operator-key",
      paramLabel = "FILE",
      description = "Key of the operator account that staked, as in 'assay oracle bond'.")
  private @Nullable Path operatorKey;

  @Option(
      names = "--operator-password-file",
      paramLabel = "FILE",
      description = "File with the operator keystore's password.")
  private @Nullable Path operatorPassword;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "180",
      description = "Timeout for each transaction. Default: ${DEFAULT-VALUE}.")
  private int timeoutS;

  @Option(
      names = "--yes",
      description = "Send the transactions. A key that has left can never rejoin.")
  private boolean yes;

  @Option(
      names = "--committee-may-stop",
      description = "Leave even if too few oracles remain for a quorum.")
  private boolean mayStop;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Mixin private RecipientOption to = new RecipientOption();

  private record Looked(BondState state, boolean spared) {}

  @Override
  public Integer call() {
    if (operatorKey == null) {
      throw new ConfigProblem("The option --operator-key FILE is missing.");
    }
    OperatorAccess access = new OperatorAccess(config, operatorKey, operatorPassword, timeoutS);
    Address recipient =
        access.ask(session -> to.orElse(session.contracts().deployment(), session.operator()));
    Looked before = access.look(service -> new Looked(service.state(), service.isSpared()));
    if (yes && before.state().seated() && !before.spared() && !mayStop) {
      throw new OracleProblem(
          "Without this key the committee has no quorum, and every job would stall. Request"
              + " a new committee first, or add --committee-may-stop.");
    }
    BondState now =
        yes
            ? access.carryOut(
                new BondTarget.Exit(), to, line -> spec.commandLine().getErr().println("  " + line))
            : before.state();
    print(now, plan(now, recipient));
    return 0;
  }

  /** Returns the remaining steps in order, or an empty list if the exit is complete. */
  static List<String> plan(BondState now, Address recipient) {
    List<String> plan = new ArrayList<>();
    if (now.seated()) {
      plan.add("leave every committee permanently");
    }
    if (now.isRegistered() && now.bond().active().signum() > 0) {
      plan.add(
          "unbond "
              + Amounts.dollars(now.bond().active())
              + ": it remains liable for signed reports until about "
              + date(
                  Math.max(now.nowS(), now.bond().availableAt()) + now.params().unbondingDelayS()));
    }
    if (now.bond().availableAt() != 0) {
      boolean free = now.nowS() >= now.bond().availableAt();
      plan.add(
          "take "
              + Amounts.dollars(now.bond().unbonding())
              + (free
                  ? ", which are free now"
                  : ", which are free from " + date(now.bond().availableAt())));
    }
    if (now.credit().signum() > 0 || !plan.isEmpty()) {
      plan.add(
          "withdraw the vault credit to the wallet "
              + recipient
              + (now.credit().signum() > 0
                  ? ": " + Amounts.dollars(now.credit()) + " so far"
                  : ""));
    }
    return plan;
  }

  private static String date(long atS) {
    return Instant.ofEpochSecond(atS).toString();
  }

  private void print(BondState now, List<String> plan) {
    var out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> view = new LinkedHashMap<>(BondCommand.view(now));
      view.put("out", plan.isEmpty());
      view.put("toDo", plan);
      out.print(Json.writePretty(view));
    } else if (plan.isEmpty()) {
      out.println("out: no seat, no stake, nothing in the vault");
      out.println("wallet " + now.operator() + " has " + Amounts.dollars(now.tokens()));
    } else {
      out.println(yes ? "run this command again to:" : "with --yes this command would:");
      plan.forEach(step -> out.println("  " + step));
    }
    out.flush();
  }
}
