package network.assay.coordinator.app.inference;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.figures.DueWork;
import network.assay.coordinator.app.store.ChangeNotifier;

/** Whether devices may sell through this coordinator. Its reads follow the chain's events. */
public final class Standings implements ChangeNotifier.Listener {
  private final InferenceChain chain;
  private final EventCache<Optional<Address>> providers;
  private final EventCache<InferenceState.Account> accounts;
  private final EventCache<Boolean> paysOther;

  Standings(InferenceChain chain, LongSupplier clockMs) {
    this.chain = chain;
    this.providers = new EventCache<>(chain::provider, clockMs);
    this.accounts = new EventCache<>(chain::account, clockMs);
    this.paysOther = new EventCache<>(chain::paysOther, clockMs);
  }

  /** Whether the device is active, and its provider is bonded, solvent and not suspended. */
  boolean sells(Address device, long nowS) {
    return providers
        .get(device)
        .map(accounts::get)
        .filter(account -> account.sellsAt(nowS) && account.isSolvent(chain.terms().params()))
        .isPresent();
  }

  /** Whether the device has named somebody else for the coordinator's fee. */
  boolean paysOther(Address device) {
    return paysOther.get(device);
  }

  /** A device can connect right after its transaction, before the index has the event. */
  void forget(Address device) {
    providers.forget(device);
    paysOther.forget(device);
    providers.get(device).ifPresent(accounts::forget);
  }

  @Override
  public void onChange(String topic, String id) {
    if (!topic.equals(DueWork.STANDING_TOPIC)) {
      return;
    }
    if (id.isEmpty()) {
      onGap();
    } else {
      caches().forEach(cache -> cache.markChanged(Address.fromHex(id)));
    }
  }

  @Override
  public void onGap() {
    caches().forEach(EventCache::clear);
  }

  private List<EventCache<?>> caches() {
    return List.of(providers, accounts, paysOther);
  }
}
