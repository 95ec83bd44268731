package network.assay.coordinator.client.cli;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.program.ProgramRun;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * What the commands that buy a program's work share: the price first, then a spending limit and
 * progress.
 */
abstract class ProgramBuyer implements Callable<Integer>, ProgramRun.Owner {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin ClientOptions options = new ClientOptions();
  @Mixin RpcOptions endpoint = new RpcOptions();

  @Option(
      names = "--max-price",
      paramLabel = "DOLLARS",
      description =
          "The most to spend, with fees and repeated jobs. Without it, the command shows the price and asks.")
  private Optional<String> priceMax = Optional.empty();

  private BigInteger limit = BigInteger.ZERO;
  private BigInteger spent = BigInteger.ZERO;
  private int units;
  private final Set<Double> done = new HashSet<>();

  /** Returns what to print. */
  abstract Map<String, Object> buy(ProgramMarket market) throws IOException;

  @Override
  public Integer call() throws IOException {
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), options.addressBook().chainId()))) {
      ProgramMarket market = options.programs(rpc);
      try (var _ = market.client()) {
        Map<String, Object> result = new TreeMap<>(buy(market));
        ConsumerCommand.print(
            spec,
            options.json(),
            result,
            result.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("\n")));
        return 0;
      }
    }
  }

  String question() {
    return "Pay it, and one more job if a provider fails?";
  }

  /** Shows the price, and returns the limit that the consumer agrees to. */
  synchronized BigInteger agree(
      ProgramMarket market,
      ProgramManifest program,
      int count,
      int unitsPerJob,
      @Nullable Path folder) {
    units = count;
    try {
      limit = priceMax.map(Units::baseUnits).orElse(BigInteger.ZERO);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--max-price: " + e.getMessage(), e);
    }
    if (priceMax.isPresent() && folder != null && Files.exists(folder.resolve("orders/work"))) {
      say("Continuing the work in " + folder + ".");
      return limit;
    }
    ProgramMarket.Price job = market.quote(program, unitsPerJob);
    int jobs = Math.ceilDiv(count, unitsPerJob);
    BigInteger total = job.total().multiply(BigInteger.valueOf(jobs));
    say(
        "The price is %s: %d × (%s for the provider + %s for the oracles)."
            .formatted(
                Amounts.dollars(total),
                jobs,
                Amounts.dollars(job.work()),
                Amounts.dollars(job.verification())));
    if (priceMax.isEmpty()
        && options.agrees(question() + " Providers and oracles can read your files.")) {
      limit = total.add(job.total());
    }
    if (limit.compareTo(total) < 0) {
      throw new ConsumerException(
          "PRICE",
          "Nothing was paid. To order, give --max-price " + Units.withCents(total) + " or more.");
    }
    return limit;
  }

  @Override
  public synchronized void spend(BigInteger amount) {
    if (spent.add(amount).compareTo(limit) > 0) {
      throw new ConsumerException(
          "TOO_LITTLE_LEFT",
          "The next job would exceed "
              + Amounts.dollars(limit)
              + ". Run the command again to continue.");
    }
    spent = spent.add(amount);
  }

  @Override
  public void say(String sentence) {
    spec.commandLine().getErr().println(sentence.replaceAll("\\p{Cntrl}", "?"));
  }

  @Override
  public synchronized void progress(Map<String, Double> figures) {
    done.add(figures.getOrDefault("unit", 0.0));
    say(
        "[%d/%d] %s"
            .formatted(
                done.size(),
                units,
                figures.entrySet().stream()
                    .map(each ->
                        each.getKey()
                            + " "
                            + BigDecimal.valueOf(each.getValue())
                                .stripTrailingZeros()
                                .toPlainString())
                    .collect(Collectors.joining(", "))));
  }
}
