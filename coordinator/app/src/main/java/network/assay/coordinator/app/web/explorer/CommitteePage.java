package network.assay.coordinator.app.web.explorer;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.explorer.AuditLine;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The oracles of the current committee: their stake, fees and votes. */
@Controller
public class CommitteePage {
  /** The page is public, so its readers share the chain's answers. */
  private static final long SEATS_KEPT_MS = 10_000;

  private static final String FEES =
      "SELECT coalesce(sum(amount), 0) FROM network_events WHERE account=? AND kind='ORACLE_FEES_PAID' AND at_s>=?";

  private final FiguresService figures;
  private final Chain chain;
  private final Optional<OracleClients> oracles;
  private final LongSupplier clockMs;
  private @Nullable Seats seats;

  private record Seat(Address key, Bytes32 pin, boolean removed, Optional<BigInteger> stake) {}

  private record Seats(Committee committee, List<Seat> all, long readAtMs) {}

  private record Activity(Map<Address, BigInteger> fees, int audits, List<Vote> votes) {}

  /** One oracle. {@code votes} counts its results in the newest audits, by outcome. */
  public record Member(
      Address key, String status, String stake, BigInteger fees, Map<String, Long> votes) {}

  public CommitteePage(
      FiguresService figures, Chain chain, Optional<OracleClients> oracles, LongSupplier clockMs) {
    this.figures = figures;
    this.chain = chain;
    this.oracles = oracles;
    this.clockMs = clockMs;
  }

  @GetMapping("/explorer/committee")
  String page(Model model) {
    Seats current = seats();
    Activity activity =
        figures.recent(current.committee, (tx, span) -> activity(tx, span, current.committee));
    model.addAttribute("committee", current.committee);
    model.addAttribute("audits", activity.audits);
    model.addAttribute(
        "members", current.all.stream().map(seat -> member(seat, activity)).toList());
    return "explorer/committee";
  }

  private synchronized Seats seats() {
    Seats known = seats;
    if (known == null || clockMs.getAsLong() - known.readAtMs > SEATS_KEPT_MS) {
      Committee committee = chain.committee(chain.currentEpoch());
      List<Seat> all =
          IntStream.range(0, committee.keys().size())
              .mapToObj(i -> seat(committee.keys().get(i), committee.pins().get(i)))
              .toList();
      known = new Seats(committee, all, clockMs.getAsLong());
      seats = known;
    }
    return known;
  }

  private Seat seat(Address key, Bytes32 pin) {
    return new Seat(key, pin, chain.isRemoved(key), chain.oracleStake(key));
  }

  private static Activity activity(Transaction tx, Span span, Committee committee) {
    Map<Address, BigInteger> fees =
        committee.keys().stream()
            .collect(
                Collectors.toMap(
                    key -> key,
                    key ->
                        tx.sql(FEES, key, span.fromS())
                            .query(BigDecimal.class)
                            .single()
                            .toBigIntegerExact()));
    List<AuditLine> audits = AuditLine.newest(tx);
    return new Activity(
        fees,
        audits.size(),
        audits.stream().flatMap(audit -> Vote.of(audit.receipt()).stream()).toList());
  }

  private Member member(Seat seat, Activity activity) {
    Map<String, Long> votes =
        activity.votes.stream()
            .filter(vote -> vote.oracle().equals(seat.key))
            .collect(Collectors.groupingBy(Vote::outcome, Collectors.counting()));
    return new Member(
        seat.key,
        status(seat),
        seat.stake.map(Units::dollars).orElse("–"),
        activity.fees.getOrDefault(seat.key, BigInteger.ZERO),
        votes);
  }

  private String status(Seat seat) {
    if (seat.removed) {
      return "removed";
    }
    return oracles
        .filter(clients -> clients.channels().containsKey(seat.pin))
        .map(clients -> clients.answering().contains(seat.pin) ? "answering" : "not answering")
        .orElse("not configured here");
  }
}
