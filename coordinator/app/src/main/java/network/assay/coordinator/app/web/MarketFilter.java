package network.assay.coordinator.app.web;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.match.Hardware;

/** The market page's query parameters. An absent or blank one excludes nothing. */
public record MarketFilter(Map<String, String> parameters) {
  private static final BigInteger NO_PRICE = BigInteger.ONE.shiftLeft(128);

  /** A parameter as it was typed. */
  public String get(String name) {
    return parameters.getOrDefault(name, "").strip();
  }

  private Optional<String> given(String name) {
    return Optional.of(get(name)).filter(text -> !text.isEmpty());
  }

  /**
   * The devices that meet every filter.
   *
   * @throws RefusedException if a parameter is malformed
   */
  Predicate<MarketRow> predicate() {
    long memoryBytes = number("memory", "Memory") << 30;
    long reputation = number("reputation", "Reputation");
    Optional<BigInteger> perJob = given("perJob").map(Money::read);
    Optional<BigInteger> perHour = given("perHour").map(Money::read);
    Optional<Grade> grade = given("grade").map(MarketFilter::grade);
    return work()
        .and(this::hasGpu)
        .and(row -> row.limit(Resource.MEMORY) >= memoryBytes)
        .and(row -> row.node().reputation() >= reputation)
        .and(row -> atMost(row.perJob(), perJob) && atMost(row.perHour(), perHour))
        .and(row -> grade.map(row::has).orElse(true))
        .and(row -> get("free").isEmpty() || row.node().free());
  }

  Comparator<MarketRow> order() {
    Comparator<MarketRow> byJob = Comparator.comparing(row -> row.perJob().orElse(NO_PRICE));
    Comparator<MarketRow> first =
        switch (get("sort")) {
          case "perHour" -> Comparator.comparing(row -> row.perHour().orElse(NO_PRICE));
          case "memory" -> Comparator.comparingLong(row -> -row.limit(Resource.MEMORY));
          case "reputation" -> Comparator.comparingInt(row -> -row.node().reputation());
          default -> byJob;
        };
    return first.thenComparing(byJob).thenComparing(MarketRow::device);
  }

  private Predicate<MarketRow> work() {
    return switch (get("work")) {
      case "" -> _ -> true;
      case "container" -> MarketRow::runsContainers;
      case "embeddings" -> MarketRow::embeds;
      default -> throw malformed("The job type is container or embeddings.");
    };
  }

  private boolean hasGpu(MarketRow row) {
    return get("gpu").isEmpty() || row.hardware().gpuModel().equals(Hardware.family(get("gpu")));
  }

  private static boolean atMost(Optional<BigInteger> price, Optional<BigInteger> max) {
    return max.isEmpty() || price.filter(each -> each.compareTo(max.get()) <= 0).isPresent();
  }

  private long number(String name, String label) {
    String text = given(name).orElse("0");
    if (!text.matches("[0-9]{1,6}")) {
      throw malformed(label + " must be a whole number of at most six digits.");
    }
    return Long.parseLong(text);
  }

  private static Grade grade(String name) {
    return Arrays.stream(Grade.values())
        .filter(grade -> grade.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() -> malformed("There is no verification grade of this name."));
  }

  private static RefusedException malformed(String detail) {
    return RefusedException.malformed("OUT_OF_RANGE", detail);
  }
}
