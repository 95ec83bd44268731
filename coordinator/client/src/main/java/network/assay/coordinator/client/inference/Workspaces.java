package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.jobs.JobRoutes;
import network.assay.coordinator.client.proxy.responses.ResponseStore;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Gives each key its own folder of responses, files and batches, and routes that reach only that
 * folder.
 */
final class Workspaces implements AutoCloseable {
  record Workspace(
      ResponseStore responses, ProxyRoutes routes, JobRoutes jobs, StorageQuota quota) {}

  private final InferenceClient client;
  private final boolean auditAll;
  private final Map<String, Workspace> byKey = new ConcurrentHashMap<>();
  private final List<Workspace> atStart;

  Workspaces(InferenceClient client, boolean auditAll) throws IOException {
    this.client = client;
    this.auditAll = auditAll;
    byKey.put(NamedKey.OWNER, open(NamedKey.OWNER));
    for (NamedKey key : client.ledger().keys().all()) {
      byKey.put(key.name(), open(key.name()));
    }
    this.atStart = List.copyOf(byKey.values());
  }

  Workspace of(String key) {
    return byKey.computeIfAbsent(
        key,
        _ -> {
          try {
            return open(key);
          } catch (IOException e) {
            throw new RequestRefused(
                500, "CANNOT_STORE", "", "The key's folder cannot be created: " + e);
          }
        });
  }

  private Workspace open(String key) throws IOException {
    Path root = client.settings().folder;
    Path folder = key.equals(NamedKey.OWNER) ? root : root.resolve("workspaces").resolve(key);
    var responses =
        new ResponseStore(
            folder.resolve("responses"), client.settings().warnings, client.storedText()::add);
    var routes = new ProxyRoutes(client, responses, key);
    return new Workspace(
        responses,
        routes,
        new JobRoutes(folder, new JobWallet(client, routes.chatApis(), auditAll, key)),
        new StorageQuota(folder));
  }

  /** Continues the work that an earlier run left. */
  void resume() {
    atStart.forEach(each -> each.jobs().resume());
  }

  void prune() {
    for (Workspace each : byKey.values()) {
      each.responses().prune();
      each.jobs().prune();
    }
  }

  @Override
  public void close() {
    byKey.values().forEach(each -> each.jobs().close());
  }
}
