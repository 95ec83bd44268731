package network.assay.oracle.tools.stats;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkOptions;
import network.assay.contracts.service.network.RpcOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The network, the period and the output of both commands. */
final class StatsOptions {
  private static final long DEFAULT_SPAN_S = 30 * 86_400L;

  /** The contracts keep times in 40 bits. A larger number is probably in milliseconds. */
  private static final long TIME_MAX_S = (1L << 40) - 1;

  @Mixin private NetworkOptions network = new NetworkOptions();
  @Mixin private RpcOption rpc = new RpcOption();

  @Option(
      names = "--oracle",
      paramLabel = "URL",
      split = ",",
      description = "An oracle's telemetry URL. Default: those that the network publishes.")
  private @Nullable List<URI> oracles;

  @Option(
      names = "--from",
      paramLabel = "UNIX_SECONDS",
      description = "Start of the period, in chain time. Default: 30 days before its end.")
  private @Nullable Long fromS;

  @Option(
      names = "--to",
      paramLabel = "UNIX_SECONDS",
      description = "End of the period, not included. Default: now.")
  private @Nullable Long toS;

  @Option(
      names = "--compare",
      paramLabel = "URL",
      description = "Also compare the figures with those that this coordinator shows.")
  private @Nullable URI coordinator;

  @Option(names = "--json", description = "Print the result as JSON, with amounts in base units.")
  private boolean json;

  /** Where the data comes from. */
  record Sources(Deployment deployment, List<URI> rpc, List<URI> oracles) {}

  Sources sources() {
    NetworkOptions.Target target = network.target(rpc, NetworkAddress::loadLatest);
    return new Sources(
        target.deployment(),
        target.endpoints(),
        oracles == null
            ? target.network().oracles().stream().map(NetworkDescription.Oracle::telemetry).toList()
            : oracles.stream().map(url -> http("--oracle", url)).toList());
  }

  /** The chosen period, as known at this block. */
  Period period(long block, long blockS) {
    long endS = toS == null ? blockS + 1 : toS;
    long startS = fromS == null ? Math.max(0, endS - DEFAULT_SPAN_S) : fromS;
    if (startS < 0 || startS >= endS || endS > TIME_MAX_S) {
      throw new ConfigProblem(
          "The period %d to %d is not valid. Give Unix seconds, with --from before --to."
              .formatted(startS, endS));
    }
    return new Period(startS, endS, block);
  }

  Optional<URI> coordinator() {
    return Optional.ofNullable(coordinator).map(url -> http("--compare", url));
  }

  private static URI http(String option, URI url) {
    if (url.getHost() == null || !List.of("http", "https").contains("" + url.getScheme())) {
      throw new ConfigProblem(option + " needs a URL such as http://HOST:PORT, not " + url + ".");
    }
    return url;
  }

  boolean json() {
    return json;
  }
}
