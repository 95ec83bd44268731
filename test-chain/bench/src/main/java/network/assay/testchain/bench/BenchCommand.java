package network.assay.testchain.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.testchain.bench.answers.AnswersBenchCommand;
import network.assay.testchain.bench.attest.AttestBenchCommand;
import network.assay.testchain.bench.busy.BusyBenchCommand;
import network.assay.testchain.bench.cheats.CheatsBenchCommand;
import network.assay.testchain.bench.economics.EconomicsBenchCommand;
import network.assay.testchain.bench.explorer.ExplorerBenchCommand;
import network.assay.testchain.bench.footprint.FootprintBenchCommand;
import network.assay.testchain.bench.gas.GasCommand;
import network.assay.testchain.bench.gateway.GatewayBenchCommand;
import network.assay.testchain.bench.inference.CheckpointsBenchCommand;
import network.assay.testchain.bench.inference.ConversationsBenchCommand;
import network.assay.testchain.bench.inference.EnginesBenchCommand;
import network.assay.testchain.bench.inference.InferenceBenchCommand;
import network.assay.testchain.bench.jobs.JobsBenchCommand;
import network.assay.testchain.bench.oracle.OracleBenchCommand;
import network.assay.testchain.bench.pay.PayBenchCommand;
import network.assay.testchain.bench.programs.ProgramsBenchCommand;
import network.assay.testchain.bench.rpc.RpcBenchCommand;
import network.assay.testchain.bench.scheduler.SchedulerBenchCommand;
import network.assay.testchain.bench.sharing.SharingBenchCommand;
import network.assay.testchain.bench.telemetry.TelemetryBenchCommand;
import network.assay.testchain.bench.work.WorkBenchCommand;
import network.assay.testchain.bench.year.YearBenchCommand;
import network.assay.testchain.devnet.DevnetException;
import picocli.CommandLine.Command;

/** The entry point of {@code assay bench NAME}. The first argument must be {@code bench}. */
@Command(name = "assay", mixinStandardHelpOptions = true, subcommands = BenchCommand.Bench.class)
public final class BenchCommand {

  @Command(
      name = "bench",
      mixinStandardHelpOptions = true,
      description = "Run a benchmark and compare it with the project's goals.",
      subcommands = {
        AnswersBenchCommand.class,
        GasCommand.class,
        EconomicsBenchCommand.class,
        ExplorerBenchCommand.class,
        FootprintBenchCommand.class,
        AttestBenchCommand.class,
        BusyBenchCommand.class,
        CheatsBenchCommand.class,
        InferenceBenchCommand.class,
        EnginesBenchCommand.class,
        CheckpointsBenchCommand.class,
        ConversationsBenchCommand.class,
        GatewayBenchCommand.class,
        ProgramsBenchCommand.class,
        JobsBenchCommand.class,
        OracleBenchCommand.class,
        PayBenchCommand.class,
        RpcBenchCommand.class,
        SchedulerBenchCommand.class,
        SharingBenchCommand.class,
        TelemetryBenchCommand.class,
        WorkBenchCommand.class,
        YearBenchCommand.class
      })
  static final class Bench {}

  public static void main(String[] args) {
    System.exit(
        CommandLines.of(new BenchCommand())
            .setOut(new PrintWriter(System.out, true, UTF_8))
            .setErr(new PrintWriter(System.err, true, UTF_8))
            .setExecutionExceptionHandler((e, command, parsed) -> {
              if (e instanceof DevnetException) {
                command.getErr().println(e.getMessage());
                return 1;
              }
              throw e;
            })
            .execute(args));
  }
}
