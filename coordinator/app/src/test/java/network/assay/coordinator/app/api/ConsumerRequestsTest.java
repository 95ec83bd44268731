package network.assay.coordinator.app.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.app.builtin.BuiltInChatRequest;
import network.assay.coordinator.app.builtin.EmbeddingsRequest;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Request bodies that consumers sent. Each becomes its work, or a 400, before it is priced. */
class ConsumerRequestsTest {
  private static final Path INPUTS = TestInputs.path("consumer");

  private static byte[] read(String name) throws IOException {
    return Files.readAllBytes(INPUTS.resolve(name));
  }

  private static Work embeddings(ObjectNode body) {
    return RequestBodies.bind(body, EmbeddingsRequest.class).toWork();
  }

  private static List<String> passages(Work work) {
    return Passages.split(JobSpec.parse(work.spec()), work.input());
  }

  @ParameterizedTest
  @CsvSource({"embed-dimensions.json, 384 dimensions", "embed-1366-texts.json, at most 1365 texts"})
  void whatCannotBeServedIsRefusedWithAMessage(String file, String message) throws IOException {
    ObjectNode body = RequestBodies.parse(read(file));
    assertThatThrownBy(() -> embeddings(body))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> {
              assertThat(refused.status()).isEqualTo(400);
              assertThat(refused.toProblem().error().toString()).contains(message);
            });
  }

  @Test
  void aThousandCharactersAreOnePassage() throws IOException {
    ObjectNode body = RequestBodies.parse(read("embed-1000-characters.json"));
    assertThat(passages(embeddings(body))).containsExactly(body.path("input").asString());
  }

  @Test
  void everyTextIsOnePassageHoweverLongItIs() {
    List<String> texts = List.of("Hi. " + "👍".repeat(9_000), "a\r\n\r\nb", "x ".repeat(3_000));
    assertThat(passages(Work.embeddings("all-MiniLM-L6-v2", texts)))
        .containsExactly("Hi. " + "👍".repeat(4_092), "a b", "x ".repeat(2_048).strip());
  }

  @Test
  void shortTextsKeepTheSpecificationThatOlderAgentsRead() {
    Work work = Work.embeddings("all-MiniLM-L6-v2", List.of("é".repeat(600) + "   "));
    assertThat(new String(work.spec(), UTF_8)).doesNotContain("longPassages");
  }

  @ParameterizedTest
  @ValueSource(strings = {"chat-parts.json", "chat-neutral-fields.json"})
  void theModelReadsHello(String file) throws IOException {
    assertThat(BuiltInChatRequest.of(RequestBodies.parse(read(file))).conversation().messages())
        .containsExactly(new Conversation.Message(Conversation.Role.USER, "Hello"));
  }

  @ParameterizedTest
  @CsvSource({"cp1252.txt, UTF-8", "utf16.txt, UTF-8", "many.txt, needs 1400"})
  void aJobWhoseInputNoDeviceWouldTakeGetsNoPrice(String file, String message) throws IOException {
    byte[] input = read(file);
    byte[] spec =
        new JobSpec(
                1,
                "embeddings",
                TestParties.MODEL,
                "fp32",
                ContentRoot.of(input),
                input.length,
                2 << 20)
            .toBytes();
    assertThatThrownBy(() -> Work.job(spec, input, Grade.SAMPLED, Keccak.hashUtf8("key")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(message);
  }
}
