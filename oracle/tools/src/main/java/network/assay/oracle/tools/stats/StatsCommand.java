package network.assay.oracle.tools.stats;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.oracle.tools.attest.PolicyOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay stats [recompute]}. */
@Command(
    name = "stats",
    description = {
      "Show the network's figures, read from the chain and the oracles. No key is needed.",
      "With 'recompute', also rebuild every report, feed value and reward root, and compare them"
          + " with the chain."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:No difference was found.",
      "1:The chain or an oracle's input could not be read.",
      "2:The arguments are not valid.",
      "3:A file or setting is not usable.",
      "4:A published value differs from the recomputed one."
    })
public final class StatsCommand implements Callable<Integer> {
  private static final String RECOMPUTE = "recompute";

  /** A coordinator looks for new reports once a minute, so these wait a little longer. */
  private static final int POLLS_MAX = 15;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = RECOMPUTE,
      description = "Trust no report: score the signed readings again.")
  private @Nullable String action;

  @Mixin private StatsOptions options = new StatsOptions();
  @Mixin private PolicyOptions policy = new PolicyOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    StatsOptions.Sources sources = checkedSources();
    long chainId = sources.deployment().chainId();
    var hardware = policy.rules(chainId);
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(sources.rpc(), chainId));
        TelemetryClient oracles = new TelemetryClient(sources.oracles())) {
      var contracts = new AssayContracts(rpc, sources.deployment());
      var progress = new Progress(spec.commandLine().getErr());
      BlockHeader head =
          rpc.header(rpc.compareRead("the head", RpcEndpoints.Question::blockNumber));
      Statistics result =
          compared(
              options.period(head.number(), head.timestampS()),
              period -> {
                var reader = new StatisticsReader(contracts, oracles, period, progress);
                return action == null ? reader.read() : reader.recompute(hardware);
              });
      spec.commandLine().getOut().println(options.json() ? Json.write(result) : result.text());
      spec.commandLine().getOut().flush();
      return result.exitCode();
    }
  }

  private StatsOptions.Sources checkedSources() {
    if (action != null && !action.equals(RECOMPUTE)) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "Unknown action '" + action + "'. The only one is 'recompute'.");
    }
    StatsOptions.Sources sources = options.sources();
    boolean hasReports = sources.deployment().find(ReportCalls.CONTRACT).isPresent();
    if (action != null && hasReports && sources.oracles().isEmpty()) {
      throw new ConfigProblem(
          "Recomputing needs the oracles' inputs. Give --network, or --oracle http://HOST:7704.");
    }
    return sources;
  }

  private Statistics compared(Period period, Function<Period, Statistics> read)
      throws IOException, InterruptedException {
    Optional<URI> coordinator = options.coordinator();
    if (coordinator.isEmpty()) {
      return read.apply(period);
    }
    CoordinatorFigures shown = CoordinatorFigures.fetch(coordinator.get(), period);
    Statistics own = read.apply(shown.asKnown(period));
    for (int poll = 0; poll < POLLS_MAX && shown.isBehind(own.telemetry()); poll++) {
      if (poll == 0) {
        spec.commandLine().getErr().println("Waiting for the coordinator to copy a new report.");
      }
      Thread.sleep(POLL_INTERVAL);
      shown = shown.withNewTelemetry(coordinator.get(), period);
    }
    return own.with(shown.compare(own.jobs(), own.telemetry()));
  }
}
