package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.ConfigProblem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The TypeScript and Python packages read the same vectors. */
class ChatVectorsTest {
  private static final Path VECTORS = Path.of("../../contracts/vectors/chat-receipts.jsonl");

  @Test
  void theFileHasWhatTheCoordinatorsFormatWrites() throws IOException {
    List<String> lines = ChatVectors.all().stream().map(JsonNode::toString).toList();
    if (Boolean.getBoolean("vectors.write")) {
      Files.write(VECTORS, lines);
    }
    assertThat(Files.readAllLines(VECTORS)).isEqualTo(lines);
  }

  @Test
  void everyVectorHasItsExpectedResult() {
    for (JsonNode vector : ChatVectors.all()) {
      assertThat(result(vector))
          .as(vector.path("name").asString())
          .isEqualTo(vector.path("expected").asString());
    }
  }

  private static String result(JsonNode vector) {
    try {
      InferenceVerdict verdict = verdict(vector);
      JsonNode text = JsonMapper.shared().valueToTree(verdict.toJson()).path("textChecked");
      return List.of("accepted", "rejected", "undecided").get(verdict.exitCode())
          + Stream.of("signedBytes", "answer", "prompt", "model")
              .filter(part -> text.path(part).booleanValue())
              .map(part -> " " + part)
              .collect(Collectors.joining());
    } catch (ConfigProblem _) {
      // The command calls this input unusable. The packages have no such outcome.
      return "undecided";
    } catch (ProtocolException _) {
      return "rejected";
    }
  }

  private static InferenceVerdict verdict(JsonNode vector) {
    String document = vector.path("document").asString();
    Optional<PaidResponse> paid = PaidResponse.parse(document);
    return InferenceVerdict.of(
        paid.map(PaidResponse::receipt)
            .orElseGet(() -> InferenceReceipt.parse(document.getBytes(UTF_8))),
        new BuyersText(paid, vector.optional("request")),
        TeeFindings.NONE,
        vector.optional("market").map(market -> book(market, vector.path("previousMarkets"))),
        vector.optional("chain").map(chain -> _ -> facts(chain)));
  }

  private static Deployment book(JsonNode market, JsonNode previous) {
    return InferenceVerdictTest.book(
        Stream.concat(Stream.of(market), previous.valueStream())
            .map(each -> Address.fromHex(each.asString()))
            .toArray(Address[]::new));
  }

  private static InferenceVerdict.ChainFacts facts(JsonNode chain) {
    return new InferenceVerdict.ChainFacts(
        chain.path("phase").asInt() != 0,
        List.of(Address.fromHex(chain.path("oracle").asString())),
        chain.path("failure").asInt(),
        Optional.empty());
  }

  private static String run(int exitCode, String... arguments) {
    var out = new StringWriter();
    var writer = new PrintWriter(out, true);
    assertThat(OracleToolsCommand.execute(writer, writer, arguments))
        .as("%s", out)
        .isEqualTo(exitCode);
    return out.toString();
  }

  @Test
  void theCommandComparesASavedStreamAndItsRequest(@TempDir Path folder) throws IOException {
    SignedChat chat = ChatVectors.PLAIN.streamed();
    Path response = Files.writeString(folder.resolve("response"), chat.response());
    Path request = Files.writeString(folder.resolve("request"), chat.request().toString());
    assertThat(run(2, "verify", response.toString(), "--request=" + request))
        .contains(
            "TEXT CHECKED",
            "The signed request is yours",
            "MODEL NOT CHECKED",
            "Nothing ties this device");

    Files.writeString(response, chat.response().replace("Paris", "Lyon"));
    assertThat(run(1, "verify", response.toString()))
        .contains("TEXT NOT CHECKED", "REJECTED: answer");
  }

  @Test
  void theCommandReadsAUrlAndSaysThatItHasNoText() throws IOException {
    byte[] receipt =
        ChatVectors.PLAIN
            .receipt()
            .toTree()
            .without(List.of("payload", "output"))
            .toString()
            .getBytes(UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/receipt",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, receipt.length);
            exchange.getResponseBody().write(receipt);
          }
        });
    server.start();
    try {
      String url = "http://localhost:" + server.getAddress().getPort();
      assertThat(run(2, "verify", url + "/receipt")).contains("TEXT NOT CHECKED");
      assertThat(run(3, "verify", url + "/missing")).contains("HTTP 404");
    } finally {
      server.stop(0);
    }
  }
}
