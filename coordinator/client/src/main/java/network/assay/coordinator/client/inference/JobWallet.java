package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.jobs.JobRoutes;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/** Lets batches and fine-tuning jobs spend from a client's budget. */
record JobWallet(InferenceClient client, Map<String, Api> apis, boolean audit, String key)
    implements JobRoutes.Wallet {
  @Override
  public List<String> routes() {
    return Stream.concat(client.routes().stream(), apis.keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public ObjectNode buy(String route, ObjectNode request) {
    return buy(route, request, _ -> {});
  }

  @Override
  public ObjectNode buy(String route, ObjectNode request, Consumer<Bytes32> onReceipt) {
    BatchCall call = new BatchCall(client, request, audit, key);
    Api api = apis.get(route);
    try {
      return api == null ? call.buy(route, request) : call.serve(api);
    } finally {
      // A line with several choices can fail after its first one was paid.
      call.firstReceipt().ifPresent(onReceipt);
    }
  }

  @Override
  public void spend(BigInteger amount) {
    client.budget().spendElsewhere(amount);
  }

  @Override
  public TunedModels tunedModels() {
    if (!key.equals(NamedKey.OWNER)) {
      throw new RequestRefused(
          403, "FORBIDDEN", "", "A named key cannot order fine-tuning. Ask the proxy's owner.");
    }
    return client
        .settings()
        .tunedModels
        .filter(_ -> client.settings().enclaveRules.isEmpty())
        .orElseThrow(() ->
            RequestRefused.invalid(
                "",
                "Fine-tuning needs a proxy with --rpc. Oracles read its data, so it cannot be --sealed."))
        .get();
  }

  @Override
  public boolean isOffered(String model) {
    return client.selector().all().stream()
        .anyMatch(offer -> offer.name().equals(model) || offer.model().hex().equals(model));
  }

  @Override
  public void warn(String problem) {
    client.settings().warnings.accept(problem);
  }
}
