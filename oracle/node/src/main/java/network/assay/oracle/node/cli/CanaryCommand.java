package network.assay.oracle.node.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.network.NetworkOptions;
import network.assay.contracts.service.network.RpcOption;
import network.assay.contracts.service.wallet.WalletSigner;
import network.assay.oracle.node.bond.Dollars;
import network.assay.oracle.node.canary.Canary;
import network.assay.oracle.node.canary.Canary.Member;
import network.assay.oracle.node.canary.Canary.Standing;
import network.assay.oracle.node.canary.CanaryJudge;
import network.assay.oracle.node.canary.CanaryRun;
import network.assay.oracle.node.canary.CanaryWallet;
import network.assay.oracle.node.config.OracleConfig.Listen;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.replay.OnnxModelRunner;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Orders jobs with known verdicts, to expose oracles that sign without verifying. */
@Command(
    name = "canary",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    modelTransformer = CanaryCommand.InheritNetwork.class,
    description =
        "Test whether the oracles really verify, using jobs whose correct verdict is known.",
    footer = {
      "",
      "The exit code is 0 if every member was right, 4 if any was wrong, and 5 if a "
          + "member reported on neither job. A single 5 means little. A member that always "
          + "causes it does not verify."
    })
public final class CanaryCommand implements Runnable {
  public static final int SOMEBODY_WRONG = 4;
  public static final int SOMEBODY_UNHEARD = 5;
  private static final int FILE_BYTES_MAX = 16 << 20;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private RpcOption rpc = new RpcOption();

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "Print the result and its evidence as JSON.")
  private boolean json;

  /** Makes the network options valid both before and after the subcommand. */
  static final class InheritNetwork implements CommandLine.IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (String name : List.of("--network", "--deployment", "--rpc")) {
        OptionSpec option = command.findOption(name);
        command.remove(option).addOption(option.toBuilder().scopeType(ScopeType.INHERIT).build());
      }
      return command;
    }
  }

  /** The JSON report that {@code send} prints and {@code check} reads. */
  public record Answer(List<Canary> canaries) {}

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A subcommand is missing: send or check.");
  }

  @Command(
      name = "send",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Order one correct and one wrong job from a temporary device, and report what "
            + "each oracle signed.",
        "Only a re-run reveals the wrong job. Its FRAUD verdict costs stake. Use a wallet"
            + " that provides nothing else and can pay for gas."
      })
  int send(
      @Mixin WalletSigner wallet,
      @Option(
              names = "--oracle",
              required = true,
              paramLabel = "0x…=HOST:PORT",
              description =
                  "A committee member and its ingressListen address. Repeat it for at least 2f+1 "
                      + "members. @FILE reads options from a file.")
          Map<String, String> oracles,
      @Option(
              names = "--budget",
              paramLabel = "DOLLARS",
              defaultValue = "0.10",
              description =
                  "Limit on the payments, stake and losses of one run, excluding gas. Default: "
                      + "${DEFAULT-VALUE}.")
          String budget) {
    NetworkOptions.Target target = network.chainOnly(rpc);
    TxSigner signer = new DigestTxSigner(wallet.signer());
    Map<Address, Listen> at = places(oracles);
    BigInteger most = Dollars.parse(budget);
    Path journal = journal();
    try (RpcEndpoints chain = target.open();
        OnnxModelRunner models = new OnnxModelRunner();
        SqliteStore store = SqliteStore.open(journal);
        TransactionSender sender =
            new TransactionSender(
                chain, signer, store, SenderConfig.standard(), AssayErrors.reasons())) {
      sender.start();
      AssayContracts contracts = new AssayContracts(chain, target.deployment());
      CanaryWallet canaryWallet = new CanaryWallet(contracts, sender, most);
      return answer(new CanaryRun(chain, contracts, models, canaryWallet, at, this::progress));
    } finally {
      delete(journal);
    }
  }

  private int answer(CanaryRun run) {
    List<Canary> found = new ArrayList<>();
    try {
      run.run(found::add);
    } catch (OracleProblem second) {
      if (!found.isEmpty()) {
        var _ = answer(found);
      }
      throw second;
    }
    return answer(found);
  }

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = {
        "Verify the report of an earlier 'send --json'.",
        "The command re-runs the model, checks the signatures and reads the committee "
            + "from the chain. It trusts nothing else in the file."
      })
  int check(@Parameters(paramLabel = "FILE", description = "The JSON report.") Path file) {
    NetworkOptions.Target target = network.chainOnly(rpc);
    Answer given = readReport(file);
    try (RpcEndpoints chain = target.open();
        OnnxModelRunner models = new OnnxModelRunner()) {
      CanaryJudge judge = new CanaryJudge(new AssayContracts(chain, target.deployment()), models);
      return answer(
          given.canaries().stream()
              .map(canary -> judge.judge(canary.evidence(), Set.of()))
              .toList());
    } catch (ProtocolException e) {
      throw new ConfigProblem(file + " proves nothing: " + e.getMessage(), e);
    }
  }

  private static Map<Address, Listen> places(Map<String, String> given) {
    Map<Address, Listen> at = new LinkedHashMap<>();
    try {
      given.forEach((oracle, place) -> at.put(Address.fromHex(oracle), Listen.parse(place)));
    } catch (ProtocolException | IllegalArgumentException e) {
      throw new ConfigProblem("--oracle: " + e.getMessage(), e);
    }
    return at;
  }

  private static Answer readReport(Path file) {
    try {
      return Json.read(read(file), Answer.class, file.toString());
    } catch (JsonProblem e) {
      throw new ConfigProblem(
          "This is not a report of \"canary send --json\": " + e.getMessage(), e);
    }
  }

  private static byte[] read(Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new ConfigProblem(file + " is larger than " + FILE_BYTES_MAX + " bytes");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new ConfigProblem("There is no file " + file + ".", e);
    } catch (IOException e) {
      throw new ConfigProblem("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** Creates a temporary file for the transaction journal, which later runs do not need. */
  private static Path journal() {
    try {
      return Files.createTempFile("assay-canary", ".db");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path journal) {
    try {
      Files.deleteIfExists(journal);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void progress(String line) {
    spec.commandLine().getErr().println("  " + line);
    spec.commandLine().getErr().flush();
  }

  private int answer(List<Canary> canaries) {
    var out = spec.commandLine().getOut();
    if (json) {
      out.print(Json.writePretty(new Answer(canaries)));
    } else {
      canaries.forEach(canary -> out.print(text(canary)));
    }
    out.flush();
    return code(canaries);
  }

  private static String text(Canary canary) {
    return "job %s: the correct verdict is %s, and the committee reported %s%s%n"
            .formatted(
                canary.jobId(),
                canary.right(),
                canary.decided().map(Enum::name).orElse("nothing"),
                canary.isDecidedWrongly() ? ": IT IS WRONG" : "")
        + canary.members().stream().map(CanaryCommand::text).collect(Collectors.joining());
  }

  private static String text(Member member) {
    String said = member.said().map(Enum::name).orElse("something else");
    return "  %s  %s%n"
        .formatted(
            member.oracle(),
            switch (member.standing()) {
              case RIGHT -> "right";
              case UNVERIFIED -> "DID NOT VERIFY: signed OK over a wrong result";
              case WRONG -> "WRONG: signed " + said;
              case LATE -> "late: verified after the others had decided";
              case SILENT -> "silent: no observation arrived before the decision";
            });
  }

  /**
   * Returns the exit code: 4 if any verdict was wrong, otherwise 5 if some committee member gave no
   * correct verdict in time, otherwise 0.
   */
  public static int code(List<Canary> canaries) {
    Map<Address, Set<Standing>> standings =
        canaries.stream()
            .flatMap(canary -> canary.members().stream())
            .collect(
                Collectors.groupingBy(
                    Member::oracle, Collectors.mapping(Member::standing, Collectors.toSet())));
    boolean wrong =
        standings.values().stream()
            .anyMatch(of -> of.contains(Standing.WRONG) || of.contains(Standing.UNVERIFIED));
    if (wrong || canaries.stream().anyMatch(Canary::isDecidedWrongly)) {
      return SOMEBODY_WRONG;
    }
    return standings.values().stream().allMatch(of -> of.contains(Standing.RIGHT))
        ? 0
        : SOMEBODY_UNHEARD;
  }
}
