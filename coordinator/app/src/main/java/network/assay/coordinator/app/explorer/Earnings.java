package network.assay.coordinator.app.explorer;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.figures.Sums;
import network.assay.coordinator.app.store.Transaction;

/**
 * What a provider sold in a span.
 *
 * @param devices the newest of {@code deviceCount}
 * @param released inference pay that became withdrawable, after fees and debt
 * @param held the pay of windows under audit, before fees
 * @param lost refunds and penalties of failed responses, and bond that was slashed
 */
public record Earnings(
    long deviceCount,
    List<Address> devices,
    BigInteger released,
    BigInteger held,
    BigInteger lost,
    Sums jobs,
    List<WindowLine> windows,
    List<AuditLine> audits,
    List<RecentRatios> ratios) {

  private static final int DEVICES_SHOWN = 50;

  private static final String HELD =
      """
      SELECT coalesce(sum(c.amount - (SELECT coalesce(sum(refund), 0) FROM network_events WHERE window_id=c.window_id)), 0)
      FROM network_devices d JOIN network_events c ON c.kind='WINDOW_COMMITTED' AND c.device=d.device
      WHERE d.provider=? AND c.at_s>=? AND NOT EXISTS (
        SELECT FROM network_events WHERE window_id=c.window_id AND kind IN ('WINDOW_RELEASED', 'CHARGE_REFUNDED'))
      """;

  private static final String SUM =
      "SELECT coalesce(sum(amount), 0) FROM network_events WHERE account=? AND at_s>=? AND kind IN ";

  /** Empty if the account has registered no device. */
  public static Optional<Earnings> of(Transaction tx, Span span, Address provider) {
    long count =
        tx.sql("SELECT count(*) FROM network_devices WHERE provider=?", provider)
            .query(Long.class)
            .single();
    if (count == 0) {
      return Optional.empty();
    }
    List<Address> devices =
        tx.sql(
                "SELECT device FROM network_devices WHERE provider=? ORDER BY registered_s DESC, device LIMIT ?",
                provider,
                DEVICES_SHOWN)
            .query((row, _) -> Address.of(row.getBytes(1)))
            .list();
    Function<String, BigInteger> sum =
        sql ->
            tx.sql(sql, provider, span.fromS())
                .query(BigDecimal.class)
                .single()
                .toBigIntegerExact();
    return Optional.of(
        new Earnings(
            count,
            devices,
            sum.apply(SUM + "('WINDOW_RELEASED')"),
            sum.apply(HELD),
            sum.apply(SUM + "('RESPONSE_FAILED', 'BOND_SLASHED')"),
            Sums.runBy(tx, span, provider),
            WindowLine.ofProvider(tx, provider),
            AuditLine.ofProvider(tx, provider),
            RecentRatios.ofProvider(tx, provider)));
  }
}
