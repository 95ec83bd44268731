package network.assay.testchain.bench.cheats.profit;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Turns constants into the words of a strategy's name. */
public final class StrategyNames {
  private StrategyNames() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public static String of(List<? extends Enum<?>> constants) {
    return constants.stream().map(StrategyNames::of).collect(Collectors.joining(", "));
  }
}
