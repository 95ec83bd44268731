package network.assay.contracts.client.governance.internal;

import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.protocol.Address;

/** The last second of each market's latest pause, in chain time. */
public record Pauses(Map<Market, Long> untilS) {
  public enum Market {
    JOBS("JobMarket", "jobs"),
    RENTALS("RateMarket", "rentals"),
    SESSIONS("InferenceMarket", "inference sessions");

    private final String contract;
    private final String sold;

    Market(String contract, String sold) {
      this.contract = contract;
      this.sold = sold;
    }

    public Optional<Address> address(AssayContracts contracts) {
      return this == JOBS
          ? Optional.of(contracts.deployment().market())
          : contracts.deployment().find(contract);
    }
  }

  /** Every market has the same view. */
  public static Pauses read(AssayContracts contracts) {
    ContractReader reader = new ContractReader(contracts.rpc());
    Map<Market, Long> untilS = new EnumMap<>(Market.class);
    for (Market market : Market.values()) {
      market
          .address(contracts)
          .ifPresent(at -> untilS.put(market, reader.read(at, JobMarketAbi.pausedUntil())));
    }
    return new Pauses(untilS);
  }

  /** The pauses that are in force at this chain time. */
  public Pauses at(long nowS) {
    Map<Market, Long> inForce = new EnumMap<>(Market.class);
    inForce.putAll(untilS);
    inForce.values().removeIf(endS -> endS < nowS);
    return new Pauses(inForce);
  }

  public Optional<String> notice(Market market) {
    return Optional.ofNullable(untilS.get(market)).map(endS -> notice(market.sold, endS));
  }

  /** One sentence for all paused markets, with the latest end. */
  public Optional<String> notice() {
    String sold = untilS.keySet().stream().map(each -> each.sold).collect(Collectors.joining(", "));
    return untilS.isEmpty()
        ? Optional.empty()
        : Optional.of(notice(sold.replaceFirst(", ([^,]*)$", " and $1"), endS()));
  }

  private static String notice(String sold, long endS) {
    return "New %s are paused until %s. Running work, refunds and withdrawals continue."
        .formatted(sold, Instant.ofEpochSecond(endS));
  }

  /** The latest end, or 0. */
  public long endS() {
    return untilS.values().stream().max(Long::compare).orElse(0L);
  }
}
