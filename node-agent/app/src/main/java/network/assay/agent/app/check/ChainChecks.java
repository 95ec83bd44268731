package network.assay.agent.app.check;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.service.preflight.HostChecks;
import network.assay.contracts.service.preflight.RpcChecks;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * The RPC endpoints and the contracts. Nothing is sent.
 *
 * @param models those that the agent would sell; empty if the catalog was not read
 */
public record ChainChecks(List<Finding> findings, Optional<ModelSelection> models) {
  /** Stops at the first problem that hides the rest. */
  public static ChainChecks run(
      List<URI> urls, Deployment at, Optional<InferenceConfig> inference, TrialFunds funds) {
    List<Finding> found = new ArrayList<>();
    Optional<ModelSelection> models = Optional.empty();
    try {
      found.addAll(new RpcChecks("rpc").run(urls, at.chainId()));
      if (found.stream().anyMatch(Finding::stops)) {
        return new ChainChecks(found, models);
      }
      try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(urls, at.chainId()))) {
        found.add(HostChecks.clock(rpc));
        found.addAll(RpcChecks.plan(rpc, RpcNeeds.Role.AGENT));
        found.add(contracts(rpc, at));
        if (inference.isPresent() && found.stream().noneMatch(Finding::stops)) {
          var contracts = new AssayContracts(rpc, at);
          found.add(funds.check(contracts));
          ModelCatalog catalog = new ModelCatalog(contracts);
          models =
              Optional.of(
                  ModelSelection.of(inference.get(), name -> catalog.select(List.of(name))));
        }
      }
    } catch (RpcException | ProtocolException | ModelException | IllegalArgumentException e) {
      found.add(
          Finding.stop(
              "chain",
              String.valueOf(e.getMessage()),
              "try again, or name another endpoint in rpc"));
    }
    return new ChainChecks(found, models);
  }

  private static Finding contracts(RpcEndpoints rpc, Deployment at) {
    List<String> bad =
        DeploymentCheck.identity(rpc, at).stream()
            .filter(CheckResult::isBad)
            .map(CheckResult::check)
            .toList();
    return bad.isEmpty()
        ? Finding.good("contracts", "they match the address book")
        : Finding.stop(
            "contracts",
            "these checks failed: " + String.join(", ", bad),
            "use this network's deploymentFile; assay doctor gives the details");
  }
}
