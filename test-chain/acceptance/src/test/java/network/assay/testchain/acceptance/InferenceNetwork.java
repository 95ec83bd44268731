package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.app.AgentNode;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.InferenceCheats;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A network with real models, which the classes tagged {@code sharedInference} share. A class
 * declares {@code ExtendWith(InferenceNetwork.Shared.class)} and takes it as a parameter. Requests
 * go to the honest provider unless they are pinned to another. Every role has the limits of a free
 * RPC plan.
 */
record InferenceNetwork(Devnet devnet, FaultProxy hosted, MoneyStory story)
    implements AutoCloseable {
  static final String CHAT = HubModels.CHAT;
  static final String EMBEDDINGS = "intfloat/e5-small-v2";

  /** The same embeddings, with a surcharge of 40 %. */
  static final String SURCHARGED = "surcharged-embeddings";

  static final String HONEST = "honest";
  static final String FOUR_BIT = "four-bit";
  static final String INFLATING = "inflating";
  static final String ENCLAVE = "enclave";

  private static InferenceNetwork start() {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    List<LocalModel> models;
    try {
      models =
          List.of(
              HubModels.prepare(CHAT, progress),
              HubModels.prepare(EMBEDDINGS, progress),
              HubModels.prepare(HubModels.RERANKER, progress));
    } catch (ModelException e) {
      return Assumptions.abort("The model hub or llama.cpp is not available: " + e.getMessage());
    }
    try {
      Path folder = Files.createTempDirectory("assay-inference");
      Devnet devnet = Devnet.prepare(StoryChain.kind(), folder, providers(), progress);
      FaultProxy hosted = new FaultProxy(devnet.chain().rpc(), HostedPlan.FREE.withoutThrottling());
      try (InferenceClient client = devnet.inferenceClient("readiness").open()) {
        RoleEndpoints.set(devnet, _ -> hosted.url());
        RoleSettings.pollAsByDefault(devnet);
        keepOwnerOffline(devnet);
        devnet.startRoles(true);
        models.forEach(model -> devnet.list(model.manifest()));
        devnet.list(models.get(1).manifest().named(SURCHARGED).withSurcharge(new Surcharge(40)));
        devnet
            .providers()
            .forEach(provider -> devnet.awaitTokenOffer(client, provider.name(), CHAT));
        devnet.awaitTokenOffer(client, HONEST, EMBEDDINGS);
        devnet.awaitTokenOffer(client, HONEST, SURCHARGED);
        devnet.awaitTokenOffer(client, HONEST, HubModels.RERANKER);
      } catch (RuntimeException e) {
        devnet.close();
        hosted.close();
        throw e;
      }
      return new InferenceNetwork(devnet, hosted, new MoneyStory(devnet));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The honest provider's agent never gets the provider's key. */
  private static void keepOwnerOffline(Devnet devnet) {
    Path file = devnet.layout().agentConfig(HONEST);
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(file);
    String key = config.remove("providerKeyFile").asString();
    JsonMapper.shared()
        .writeValue(file, config.put("provider", devnet.providerAddress(HONEST).hex()));
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    assertThat(
            AgentCommand.execute(
                out,
                out,
                "agent",
                "enroll",
                "--config=" + file,
                "--key=" + file.resolveSibling(key)))
        .isZero();
    devnet.sendGasMoney(devnet.deviceAddress(HONEST));
  }

  private static List<ProviderSetup> providers() {
    return List.of(
        provider(HONEST).selling(TokenSales.honest().established(2, 1_000_000)),
        provider(FOUR_BIT).selling(TokenSales.dearer(InferenceCheats::fourBitWeights)),
        provider(INFLATING).selling(TokenSales.dearer(Cheats::inflatingCounts)),
        provider(ENCLAVE).withSimulatedTee().selling(TokenSales.dearer(AgentNode::openEngine)));
  }

  private static ProviderSetup provider(String name) {
    return ProviderSetup.honest(name, "cpu/" + name, BigInteger.valueOf(800_000), 1);
  }

  @Override
  public void close() {
    devnet.close();
    hosted.close();
    var _ = FileSystemUtils.deleteRecursively(devnet.layout().folder().toFile());
  }

  /** Starts the network on first use. {@link SharedFixtures} stops it. */
  static final class Shared implements ParameterResolver {
    private static InferenceNetwork running;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == InferenceNetwork.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      if (running == null) {
        running = start();
      }
      return running;
    }

    static void stop() {
      if (running != null) {
        running.close();
        running = null;
      }
    }
  }
}
