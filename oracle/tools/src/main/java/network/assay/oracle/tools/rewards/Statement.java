package network.assay.oracle.tools.rewards;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.service.rewards.AccountRewards;

/** The output of {@code assay rewards ls}. Amounts are token base units. */
record Statement(Address account, List<Row> rewards, List<Budget> sponsorships) {
  private static final String COLUMNS = "%-9s %14s %14s %14s %14s";

  record Row(
      String source,
      Address distributor,
      BigInteger claimable,
      BigInteger pending,
      Optional<Long> pendingUntilS,
      BigInteger unfunded,
      BigInteger claimed) {}

  /** A sponsorship with budget left, as of the claimable root. */
  record Budget(
      long id, String className, BigInteger left, long endsAtS, List<Address> providers) {}

  static Statement read(RewardCalls calls, Address account) {
    List<Row> rows = new ArrayList<>();
    List<Budget> budgets = new ArrayList<>();
    for (Distributor distributor : calls.distributors()) {
      AccountRewards own = AccountRewards.read(calls, distributor, account);
      rows.add(
          new Row(
              nameOf(distributor),
              distributor.address(),
              own.claimable(),
              own.pending(),
              own.pendingUntilS(),
              own.unfunded(),
              own.claimed()));
      if (distributor.source() == Distributor.Source.SPONSORS) {
        calls.sponsorships().forEach(each -> budgets.add(budget(each, own, calls.weekS())));
      }
    }
    budgets.removeIf(budget -> budget.left().signum() <= 0);
    return new Statement(account, rows, budgets);
  }

  private static Budget budget(Sponsorship sponsorship, AccountRewards own, long weekS) {
    BigInteger spent = own.ledger().spent().getOrDefault(sponsorship.id(), BigInteger.ZERO);
    return new Budget(
        sponsorship.id(),
        sponsorship.className(),
        sponsorship.budget().subtract(spent),
        (sponsorship.firstWeek() + sponsorship.weeks()) * weekS,
        sponsorship.namedProviders());
  }

  static String nameOf(Distributor distributor) {
    return distributor.source().name().toLowerCase(Locale.ROOT);
  }

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add("Rewards of " + account);
    lines.add(COLUMNS.formatted("from", "claimable", "pending", "unfunded", "claimed"));
    for (Row row : rewards) {
      lines.add(
          COLUMNS.formatted(
              row.source(),
              dollars(row.claimable()),
              dollars(row.pending()),
              dollars(row.unfunded()),
              dollars(row.claimed())));
    }
    for (Row row : rewards) {
      row.pendingUntilS()
          .map(Instant::ofEpochSecond)
          .ifPresent(time ->
              lines.add(
                  "Pending rewards from %s can be claimed from %s.".formatted(row.source(), time)));
    }
    sponsorships.forEach(budget -> lines.add(line(budget)));
    return String.join(System.lineSeparator(), lines);
  }

  private String line(Budget budget) {
    String access =
        budget.providers().isEmpty()
            ? "open to all"
            : budget.providers().contains(account) ? "names this provider" : "for other providers";
    return "Sponsorship %d: %s left for %s devices, spread until %s, %s."
        .formatted(
            budget.id(),
            dollars(budget.left()),
            budget.className(),
            Instant.ofEpochSecond(budget.endsAtS()),
            access);
  }
}
