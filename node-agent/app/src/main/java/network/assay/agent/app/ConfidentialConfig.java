package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.agent.app.confidential.HostSettings;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.models.vllm.EngineCapacity;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes the configuration of a confidential VM at each start, so that no disk holds one.
 *
 * @param memory a folder on tmpfs, for the configuration and the weights
 * @param disk a folder that outlasts a reboot, for the device's key and the journals
 */
public record ConfidentialConfig(HostSettings host, Path memory, Path disk) {
  /** Returns the path of {@code agent.json}. */
  public Path write(Consumer<String> warnings) throws IOException {
    Path data = disk.toAbsolutePath().resolve("data");
    // Pay is claimed through the oracles, so a boot must not depend on the coordinator.
    NetworkDescription description =
        InitCommand.withAgentEndpoint(
            NetworkAddress.parse(host.network()).loadOr(data.resolve(DescribedOracles.COPY)));
    // Nobody can log in to clear a fault. One that lasts is found again.
    Files.deleteIfExists(data.resolve(GpuFaults.FILE_NAME));
    CheckedNetwork network = CheckedNetwork.check(description, host.rpc(), warnings);
    InitialSale.Sale sale = sale(network);
    Path deviceKey = Files.createDirectories(disk).toAbsolutePath().resolve("device.key");
    Address device = KeyFiles.loadOrGenerate(deviceKey, Optional.empty()).address();
    Map<String, String> noContainers =
        new InitialContainers().values(disk, Optional.empty(), () -> 0);
    String usual =
        InitCommand.config(
            host.network(), device, network, Optional.of(sale), sale.bond(), noContainers);

    ObjectNode config = Json.forPeople().readValue(usual, ObjectNode.class);
    config.put("deviceKeyFile", deviceKey.toString());
    config.put("dataFolder", data.toString());
    config.putArray("models");
    config
        .putObject("tee")
        .put("kind", "dstack")
        .put("gpus", true)
        .putObject("checkpoints")
        // vLLM's user cannot pass through the configuration's folder.
        .put("folder", memory.toAbsolutePath().resolve("weights").toString());

    Path folder = Files.createTempDirectory(Files.createDirectories(memory), "config");
    AtomicWriter.PRIVATE.write(folder.resolve("provider.key"), host.key().getBytes(UTF_8));
    network.write(folder.resolve("agent.json"), config.toPrettyString());
    return folder.resolve("agent.json");
  }

  private InitialSale.Sale sale(CheckedNetwork network) {
    Deployment at = network.description().deployment();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(network.rpc(), at.chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, at);
      BigInteger input = Amounts.parseDollars(host.inputPrice());
      Map<String, Object> section =
          InitialSale.section(
              List.of(modelId(new ModelCatalog(contracts)).hex()),
              input,
              host.cachedPrice().map(Amounts::parseDollars).orElse(input.divide(BigInteger.TEN)),
              Amounts.parseDollars(host.outputPrice()));
      section.put("slots", EngineCapacity.SLOTS_MAX);
      return new InitialSale.Sale(section, contracts.inference().params().bond(), Map.of());
    }
  }

  /**
   * An id fixes the files, so a hostile model never runs before an honest one in one container. A
   * revoked model still starts, because its last sales must be claimed.
   */
  private Bytes32 modelId(ModelCatalog catalog) {
    ListedModel model =
        catalog
            .find(host.model())
            .or(() -> ModelCatalog.resolve(catalog.published(), host.model()))
            .orElseThrow(
                () -> new ConfigProblem(ModelCatalog.whyUnknown(catalog.listed(), host.model())));
    if (!model.manifest().modelKind().needsOwnEngine()) {
      throw new ConfigProblem(
          host.model() + " is not a checkpoint. Choose one from assay models ls.");
    }
    return model.id();
  }
}
