package network.assay.oracle.node.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.wallet.RecipientOption;
import network.assay.oracle.node.bond.BondState;
import network.assay.oracle.node.bond.BondTarget;
import network.assay.oracle.node.bond.Dollars;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Shows and changes the stake of an oracle key. */
@Command(
    name = "bond",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Show this oracle's stake, or change it with a subcommand.",
    footer = {
      "",
      "Examples:",
      "  assay oracle bond --config oracle.json",
      "  assay oracle bond stake 5000 --config oracle.json --operator-key wallet.json",
      "",
      "The subcommands are idempotent: run one again to resume it."
    })
public final class BondCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      required = true,
      scope = ScopeType.INHERIT,
      description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Option(
      names = "--operator-key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description =
          "Key of the operator account, which stakes and is paid: a V3 keystore, or 0x and "
              + "64 hex digits. This is not the oracle's signing key.")
  private @Nullable Path operatorKey;

  @Option(
      names = "--operator-password-file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "File with the operator keystore's password.")
  private @Nullable Path operatorPassword;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "180",
      scope = ScopeType.INHERIT,
      description = "Timeout for each transaction. Default: ${DEFAULT-VALUE}.")
  private int timeoutS;

  @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print the result as JSON.")
  private boolean json;

  @Override
  public void run() {
    print(access().state());
  }

  @Command(
      name = "stake",
      mixinStandardHelpOptions = true,
      description = "Top up this oracle's stake to TOTAL dollars.")
  void stake(
      @Parameters(paramLabel = "TOTAL", description = "The stake to keep, in dollars.")
          String total) {
    carryOut(new BondTarget.Stake(Dollars.parse(total)));
  }

  @Command(
      name = "unbond",
      mixinStandardHelpOptions = true,
      description =
          "Start unbonding the stake above KEEP dollars. It can be withdrawn after the "
              + "unbonding delay.")
  void unbond(
      @Parameters(paramLabel = "KEEP", description = "The stake to keep, in dollars.")
          String keep) {
    carryOut(new BondTarget.Unbond(Dollars.parse(keep)));
  }

  @Command(name = "rebond", mixinStandardHelpOptions = true, description = "Cancel the unbonding.")
  void rebond() {
    carryOut(new BondTarget.Rebond());
  }

  @Command(
      name = "withdraw",
      mixinStandardHelpOptions = true,
      description = "Move unbonded stake and all other credit to a wallet.")
  void withdraw(@Mixin RecipientOption to) {
    print(access().carryOut(new BondTarget.Withdraw(), to, this::progress));
  }

  @Command(
      name = "resign",
      mixinStandardHelpOptions = true,
      description = "Remove the key from every committee permanently.")
  void resign() {
    carryOut(new BondTarget.Resign());
  }

  private OperatorAccess access() {
    return new OperatorAccess(config, operatorKey, operatorPassword, timeoutS);
  }

  private void carryOut(BondTarget target) {
    print(access().carryOut(target, this::progress));
  }

  private void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
  }

  private void print(BondState now) {
    var out = spec.commandLine().getOut();
    if (json) {
      out.print(Json.writePretty(view(now)));
    } else {
      text(now).forEach((name, value) -> out.printf("%-10s %s%n", name, value));
    }
    out.flush();
  }

  static Map<String, Object> view(BondState now) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("key", now.key().hex());
    view.put("registered", now.isRegistered());
    view.put("operator", now.isRegistered() ? now.bond().operator().hex() : null);
    view.put("active", now.bond().active().toString());
    view.put("unbonding", now.bond().unbonding().toString());
    view.put("availableAt", now.bond().availableAt());
    view.put("punished", now.bond().punished());
    view.put("seated", now.seated());
    view.put("bondMin", now.params().bondMin().toString());
    view.put("enough", now.bond().active().compareTo(now.params().bondMin()) >= 0);
    if (!now.operator().equals(Address.ZERO)) {
      view.put("credit", now.credit().toString());
      view.put("wallet", now.tokens().toString());
    }
    return view;
  }

  private static Map<String, String> text(BondState now) {
    Map<String, String> text = new LinkedHashMap<>();
    text.put("key", now.key() + (now.seated() ? "   in the committee" : "   in no committee now"));
    text.put(
        "operator", now.isRegistered() ? now.bond().operator().toString() : "none: not registered");
    text.put(
        "stake",
        Amounts.dollars(now.bond().active())
            + " (at least "
            + Amounts.dollars(now.params().bondMin())
            + ")"
            + (now.bond().punished() ? "   SLASHED for equivocation" : ""));
    if (now.bond().availableAt() != 0) {
      text.put(
          "unbonding",
          Amounts.dollars(now.bond().unbonding())
              + ", free in "
              + Math.max(0, now.bond().availableAt() - now.nowS())
              + " s");
    }
    if (!now.operator().equals(Address.ZERO)) {
      text.put("credit", Amounts.dollars(now.credit()) + " in the vault");
      text.put("wallet", Amounts.dollars(now.tokens()));
    }
    return text;
  }
}
