package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.hosting.internal.HostedAccount;
import network.assay.coordinator.client.hosting.internal.HostedLedger;

/** The coordinator stores a hosted key's receipts itself, so only their costs are recorded. */
final class HostedReceipts implements ReceiptKeeper {
  /** After this time, a request's maximum stays reserved until its session ends. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private record Missing(Instant until, Consumer<BigInteger> onCost) {}

  private final HostedAccount account;
  private final Map<Bytes32, Missing> missing = new ConcurrentHashMap<>();

  HostedReceipts(HostedAccount account) {
    this.account = account;
  }

  @Override
  public HostedLedger ledger() {
    return account.ledger();
  }

  @Override
  public void hold(String key, Bytes32 id, ModelOffer offer, BigInteger amountMax) {
    ledger().hold(id, offer.name(), amountMax);
  }

  @Override
  public void release(Bytes32 id) {
    ledger().release(id);
  }

  @Override
  public void begin(Bytes32 id) {
    // The hold is that record.
  }

  @Override
  public void add(InferenceReceipt receipt) {
    ledger().settle(receipt.id());
  }

  @Override
  public void expect(Bytes32 id, Consumer<BigInteger> onCost) {
    missing.put(id, new Missing(account.clock().instant().plus(WAIT_MAX), onCost));
  }

  @Override
  public Optional<InferenceReceipt> read(Bytes32 id) {
    return stored(List.of(id)).findFirst();
  }

  @Override
  public void maintain() {
    if (missing.isEmpty()) {
      return;
    }
    for (InferenceReceipt receipt : stored(List.copyOf(missing.keySet())).toList()) {
      add(receipt);
      Optional.ofNullable(missing.remove(receipt.id()))
          .ifPresent(found -> found.onCost().accept(receipt.cost()));
    }
    missing.values().removeIf(each -> each.until().isBefore(account.clock().instant()));
  }

  private Stream<InferenceReceipt> stored(List<Bytes32> ids) {
    return account.market().receipts(List.of(), ids).valueStream().map(ReceiptStore::parse);
  }
}
