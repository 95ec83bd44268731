package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.awt.image.BufferedImage;
import java.awt.image.DataBufferInt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.testchain.devnet.DevnetCommand;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.devnet.DevnetSealed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code devnet up --sealed}, with a vision model on vLLM and twelve simulated devices. */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
class SealedBoardTest {
  private static final String SOURCE = "HuggingFaceTB/SmolVLM-256M-Instruct";
  private static final String MODEL = "simulated-tee-SmolVLM-256M-Instruct";
  private static final String MARKER = "aubergine4711";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private int devnet(String... words) {
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    return DevnetCommand.execute(
        out,
        out,
        Stream.of(Stream.of("devnet"), Stream.of(words), Stream.of("--folder=" + network()))
            .flatMap(Function.identity())
            .toArray(String[]::new));
  }

  private Path network() {
    return folder.resolve("network");
  }

  @BeforeEach
  void start() throws IOException {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    // Under root, PostgreSQL runs as another user, who must reach its data.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    assertThat(devnet("up", "--sealed", SOURCE)).isZero();
  }

  @AfterEach
  void stop() {
    var _ = devnet("down");
  }

  @Test
  void aBoardAnswersAboutAnImageAndGivesTheCachedPriceInEveryApi() throws Exception {
    DevnetLayout layout = new DevnetLayout(network());
    JsonNode state = JsonMapper.shared().readTree(network().resolve("devnet.json"));
    Deployment book = DeploymentFile.read(layout.deployment());
    URI chain = URI.create(state.path("rpc").asString());
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(List.of(chain), book.chainId()));
        InferenceClient client =
            InferenceClient.builder(
                    URI.create(state.path("coordinator").asString()),
                    book,
                    KeySigner.of(layout.key("consumer")),
                    folder.resolve("buyer"))
                .chain(new AssayContracts(rpc, book))
                .sealed(DevnetSealed.rules(layout))
                .open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      assertThat(askAboutARedImage(proxy)).containsIgnoringCase("red");
      for (String route : ApiConversation.ROUTES) {
        assertPaysAsUnsealed(new ApiConversation(client, route, MODEL).secondTurn(proxy, MARKER));
      }
    }
    assertThat(SealedCheckpointsTest.filesWithMarker(network())).isEmpty();
  }

  private static String askAboutARedImage(ProxyServer proxy) throws Exception {
    BufferedImage image = new BufferedImage(256, 256, BufferedImage.TYPE_INT_RGB);
    Arrays.fill(((DataBufferInt) image.getRaster().getDataBuffer()).getData(), 0xD01010);
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    ImageIO.write(image, "png", png);
    String body =
        """
        {"model": "%s", "max_tokens": 16, "temperature": 0, "messages": [{"role": "user", "content": [
          {"type": "image_url", "image_url": {"url": "data:image/png;base64,%s"}},
          {"type": "text", "text": "Which colour is this?"}]}]}
        """
            .formatted(MODEL, Base64.getEncoder().encodeToString(png.toByteArray()));
    return ApiConversation.post(proxy, "/chat/completions", body)
        .at("/choices/0/message/content")
        .asString();
  }

  /** The provider asks $0.10 for input, $0.01 for cached input and $0.40 for output. */
  private static void assertPaysAsUnsealed(InferenceReceipt turn) {
    InferenceResponse bill = turn.response().message();
    long cached = turn.cachedTokens().orElseThrow();
    assertThat(cached).isGreaterThan(bill.inputTokens() - 48);
    assertThat(bill.total())
        .isEqualTo(
            Math.ceilDiv(
                10 * (bill.inputTokens() - cached) + cached + 40 * bill.outputTokens(), 100));
    assertThat(turn.countersignature().orElseThrow().tee().orElseThrow().hardware())
        .isEqualTo("SIMULATED TDX with 8 NVIDIA HOPPER and 4 switches");
  }
}
