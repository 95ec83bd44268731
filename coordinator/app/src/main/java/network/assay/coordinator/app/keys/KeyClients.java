package network.assay.coordinator.app.keys;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.inference.http.InferenceController;
import network.assay.coordinator.client.hosting.internal.KeyApi;
import network.assay.coordinator.client.hosting.internal.ResponseChannel;
import org.jspecify.annotations.Nullable;

/**
 * The client of each key that is in use. Their number has no limit, because each needs a session.
 */
final class KeyClients implements AutoCloseable {
  /** A client without sessions remembers nothing that is worth its memory for longer. */
  private static final long IDLE_MAX_S = 600;

  /** Changed only within the map's {@code compute}. */
  private record Entry(KeyApi api, int running, long usedS) {}

  private final HostedKeys keys;
  private final InferenceController routes;
  private final Map<Address, Entry> clients = new ConcurrentHashMap<>();

  KeyClients(HostedKeys keys, InferenceController routes) {
    this.keys = keys;
    this.routes = routes;
  }

  /** See {@link KeyApi#serve}. */
  boolean serve(ApiKey key, KeyApi.Request request, ResponseChannel response) {
    KeyApi api = count(key, 1);
    try {
      return api.serve(request, response);
    } finally {
      KeyApi _ = count(key, -1);
    }
  }

  private KeyApi count(ApiKey key, int change) {
    return clients
        .compute(
            key.account(),
            (_, known) ->
                known == null
                    ? new Entry(KeyApi.open(new KeyAccount(keys, key, routes)), change, keys.nowS())
                    : new Entry(known.api(), known.running() + change, keys.nowS()))
        .api();
  }

  void dropIdle() {
    clients
        .keySet()
        .forEach(account -> clients.computeIfPresent(account, (_, entry) -> unlessIdle(entry)));
  }

  private @Nullable Entry unlessIdle(Entry entry) {
    if (entry.running() > 0
        || entry.api().hasSessions()
        || keys.nowS() - entry.usedS() < IDLE_MAX_S) {
      return entry;
    }
    entry.api().close();
    return null;
  }

  @Override
  public void close() {
    clients.values().forEach(entry -> entry.api().close());
  }
}
