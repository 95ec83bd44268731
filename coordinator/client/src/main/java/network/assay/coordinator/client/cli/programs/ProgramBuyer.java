package network.assay.coordinator.client.cli.programs;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.Heartbeat;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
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
public abstract class ProgramBuyer implements Callable<Integer>, ProgramRun.Owner {
  @Spec protected CommandSpec spec = CommandSpec.create();
  @Mixin protected ClientOptions options = new ClientOptions();
  @Mixin protected RpcOptions endpoint = new RpcOptions();

  @Option(
      names = "--max-price",
      paramLabel = "DOLLARS",
      description =
          "The most to spend, with fees and repeated jobs. Without it, the command shows the price and asks.")
  private Optional<String> priceMax = Optional.empty();

  private BigInteger limit = BigInteger.ZERO;
  private BigInteger spent = BigInteger.ZERO;
  private int units;
  private @Nullable Heartbeat heartbeat;

  /** What the price includes beside the jobs. */
  protected BigInteger deposit = BigInteger.ZERO;

  private final Set<Double> done = new HashSet<>();

  /** Returns what to print. */
  protected abstract Map<String, Object> buy(ProgramMarket market) throws IOException;

  @Override
  public Integer call() throws IOException {
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(endpoint.rpc(options), options.addressBook().chainId()))) {
      ProgramMarket market = options.programs(rpc);
      try (var _ = market.client();
          Heartbeat lines = new Heartbeat(spec.commandLine().getErr()::println)) {
        heartbeat = lines;
        Map<String, Object> result = new TreeMap<>(buy(market));
        lines.pause();
        Output.print(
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

  /**
   * What the consumer has agreed to.
   *
   * @param limit the most to spend on jobs and fees
   */
  protected record Agreement(int unitsPerJob, BigInteger limit) {}

  /** Shows the price of the cheapest jobs, or continues with those that the folder has. */
  protected Agreement agree(
      ProgramMarket market, ProgramManifest program, int count, int unitsPerJobMax, Path folder)
      throws IOException {
    OptionalInt earlier = ProgramRun.unitsPerJobIn(folder);
    if (earlier.isEmpty()) {
      return agree(market.cheapest(program, count, unitsPerJobMax), count);
    }
    int size = earlier.getAsInt();
    if (priceMax.isEmpty()) {
      return agree(
          new ProgramMarket.Split(size, Math.ceilDiv(count, size), market.quote(program, size)),
          count);
    }
    say("Continuing the work in " + folder + ".");
    return begin(size, count, givenLimit());
  }

  Agreement agree(ProgramMarket.Split split, int count) {
    BigInteger total = split.total();
    BigInteger agreed = givenLimit();
    say(
        "The price is %s: %d × (%s for the provider + %s for the oracles)%s."
            .formatted(
                Amounts.dollars(total.add(deposit)),
                split.jobs(),
                Amounts.dollars(split.job().work()),
                Amounts.dollars(split.job().verification()),
                deposit.signum() == 0
                    ? ""
                    : " + "
                        + Amounts.dollars(deposit)
                        + " as the registry's deposit for listing the model"));
    lines().pause();
    if (priceMax.isEmpty()
        && options.agrees(question() + " Providers and oracles can read your files.")) {
      agreed = total.add(split.job().total());
    }
    if (agreed.compareTo(total) < 0) {
      throw new ConsumerException(
          "PRICE",
          "Nothing was paid. To order, give --max-price "
              + Units.withCents(total)
              + " or more."
              + (deposit.signum() == 0
                  ? ""
                  : " The deposit does not count against it; --no-publish saves it."));
    }
    return begin(split.unitsPerJob(), count, agreed);
  }

  private synchronized Agreement begin(int unitsPerJob, int count, BigInteger agreed) {
    units = count;
    limit = agreed;
    return new Agreement(unitsPerJob, agreed);
  }

  private BigInteger givenLimit() {
    try {
      return priceMax.map(Units::baseUnits).orElse(BigInteger.ZERO);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--max-price: " + e.getMessage(), e);
    }
  }

  private Heartbeat lines() {
    return Objects.requireNonNull(heartbeat);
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
    lines().accept(PrintableText.ofProse(sentence, "?", ""));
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
