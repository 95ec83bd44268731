package network.assay.coordinator.client.keys.internal;

import static network.assay.contracts.support.AtomicWriter.Option.FLUSH_FILE;
import static network.assay.contracts.support.AtomicWriter.Option.OWNER_ONLY;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A key's limit or the proxy's budget, in token base units.
 *
 * @param per "day", "month", or "run" for the budget
 * @param used includes what is held for open requests
 */
public record Allowance(String key, String per, BigInteger limit, BigInteger used) {
  private static final String BUDGET_FILE = "budget.json";

  public static Allowance of(SpendingLedger.Balance balance) {
    NamedKey key = balance.key();
    return new Allowance(
        key.name(), key.per().label(), key.limit(), balance.spent().add(balance.held()));
  }

  public static Allowance ofBudget(BigInteger total, BigInteger left) {
    return new Allowance(NamedKey.OWNER, "run", total, total.subtract(left));
  }

  /** The limits of the keys that are not revoked. */
  public static List<Allowance> ofKeys(KeyLedger ledger) throws IOException {
    return ledger.keys().all().stream()
        .filter(key -> !key.revoked())
        .map(ledger::balance)
        .map(Allowance::of)
        .toList();
  }

  /** The budget of a proxy's current or last run. */
  public static Optional<Allowance> savedBudget(Path proxyFolder) {
    try {
      return Optional.of(
          JsonMapper.shared().readValue(proxyFolder.resolve(BUDGET_FILE), Allowance.class));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  public void saveAsBudget(Path proxyFolder) throws IOException {
    AtomicWriter.with(OWNER_ONLY, FLUSH_FILE)
        .write(proxyFolder.resolve(BUDGET_FILE), JsonMapper.shared().writeValueAsBytes(this));
  }

  public BigInteger left() {
    return limit.subtract(used).max(BigInteger.ZERO);
  }
}
