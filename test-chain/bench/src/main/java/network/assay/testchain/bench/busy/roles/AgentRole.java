package network.assay.testchain.bench.busy.roles;

import java.net.http.HttpRequest;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.busy.standin.StandInEngine;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;

/** A provider with one device, which sells the checkpoint. */
public record AgentRole(RoleProcess process, StandInEngine engine, int healthPort) {
  /** Returns once it sells at the tier {@code full}. */
  void start(ProtocolTeam team, CoordinatorRole coordinator) {
    process.setVariable("ASSAY_NETWORK", coordinator.networkAddress(team));
    process.run(
        "agent init --folder . --model %s --vllm %s --input-price 0.30 --output-price 1.20"
            .formatted(WordCheckpoint.NAME, engine.url()));
    process.editConfig(
        "agent.json",
        config -> {
          config.put("healthPort", healthPort);
          config.withObject("/inference/models/0/vllm").put("renderer", engine.renderer().url());
        });
    team.fund(process.account("provider.key"));
    process.start("agent up --config agent.json");
    Address device = process.account("device.key");
    process.await("sell at the tier full", () -> coordinator.offerAtFull(device).isPresent());
  }

  /** Ends its sales. It then commits its open window, which would otherwise take an hour. */
  public void drain() {
    HttpRequest request =
        LocalHttp.request(healthPort, "/drain")
            .header("X-Assay-Drain", "on")
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    process.await("drain", () -> LocalHttp.send(request).isPresent());
  }
}
