package network.assay.coordinator.app.builtin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.Conversation.Message;
import network.assay.contracts.protocol.work.Conversation.Role;
import network.assay.coordinator.app.api.Contract;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What OpenAI's clients send and read, as docs/buy/x402.md and openapi.json have it. */
class ChatApiTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final URI PATH = URI.create("http://127.0.0.1/v1/chat/completions");
  private static final PaidRequests.Proof PROOF =
      PaidRequests.Proof.ofSession(12, BigInteger.valueOf(50), BigInteger.valueOf(25));
  private static final ChatAnswer ANSWER = new ChatAnswer(6, true, List.of(1, 2), "So it is.");

  private static BuiltInChatRequest ask(String members) {
    String body = "{\"model\":\"assay-guide\",%s}".formatted(members);
    return BuiltInChatRequest.of(RequestBodies.parse(body.getBytes(UTF_8)));
  }

  private static final String HI = "\"messages\":[{\"role\":\"user\",\"content\":\"Hi\"}]";

  @Test
  void whatAClientSaysIsWhatTheModelReads() {
    BuiltInChatRequest ask =
        ask(
            "\"messages\":[{\"role\":\"developer\",\"content\":\"Be kind.\"},"
                + "{\"role\":\"user\",\"content\":\"Hi\"}],\"max_tokens\":100000,\"temperature\":0.0");
    assertThat(ask.conversation())
        .isEqualTo(
            new Conversation(
                512, List.of(new Message(Role.SYSTEM, "Be kind."), new Message(Role.USER, "Hi"))));
    assertThat(ask(HI + ",\"max_completion_tokens\":9").conversation().answerTokensMax())
        .isEqualTo(9);
  }

  @Test
  void whatNobodyCouldVerifyOrReadIsRefusedByName() {
    for (String other : List.of("\"temperature\":0.7", "\"top_p\":0.5", "\"n\":2")) {
      refused("NOT_VERIFIABLE", HI + "," + other);
    }
    for (String other : List.of("\"tools\":[{}]", "\"presence_penalty\":1", "\"typo\":1")) {
      refused("UNKNOWN_FIELD", HI + "," + other);
    }
    refused(
        "WRONG_TYPE", "\"messages\":[{\"role\":\"user\",\"content\":[{\"type\":\"image_url\"}]}]");
    refused("WRONG_TYPE", "\"messages\":[]");
    refused("WRONG_TYPE", "\"messages\":[\"Hi\"]");
    refused("WRONG_TYPE", "\"messages\":[{\"role\":\"user\",\"content\":[]}]");
    refused("WRONG_ROLE", "\"messages\":[{\"role\":\"tool\",\"content\":\"Hi\"}]");
    assertThatThrownBy(() -> ask(HI + ",\"max_tokens\":0").conversation())
        .isInstanceOf(ProtocolException.class);
  }

  @Test
  void contentPartsAndNeutralValuesChangeNothing() {
    BuiltInChatRequest ask =
        ask(
            """
            "messages":[{"role":"user","content":[{"type":"text","text":"Hi"}],"refusal":null}],
            "presence_penalty":0,"frequency_penalty":0.0,"tools":[],"tool_choice":"auto","stop":null,
            "logprobs":false,"logit_bias":{},"response_format":{"type":"text"},"stream_options":null
            """);
    assertThat(ask).usingRecursiveComparison().ignoringFields("messages").isEqualTo(ask(HI));
    assertThat(ask.conversation()).isEqualTo(ask(HI).conversation());
  }

  private static void refused(String reason, String members) {
    assertThatThrownBy(() -> ask(members).conversation())
        .isInstanceOfSatisfying(
            RefusedException.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
  }

  @Test
  void theAnswerEndsBeforeTheFirstStopSequence() {
    ChatCompletion whole = ChatCompletion.of("assay-guide", 7, ANSWER.toBytes(), PROOF);
    Map.of(
            "\".\"",
            "So it is",
            "[\".\",\" it\"]",
            "So",
            "[\"?\",\"\"]",
            "So it is.",
            "null",
            "So it is.")
        .forEach((stop, text) ->
            assertThat(
                    whole
                        .endedAt(ask(HI + ",\"stop\":" + stop).stops())
                        .choices()
                        .getFirst()
                        .message()
                        .content())
                .isEqualTo(text));
    assertThatThrownBy(() -> ask(HI + ",\"stop\":[1]").stops())
        .hasMessageContaining("stop must be");
  }

  @Test
  void aModelIsOrderedForWhatItDoes() {
    assertThat(Work.chat("assay-guide", ask(HI).conversation()).passages()).isEqualTo(1);
    assertThatThrownBy(() -> Work.chat("all-MiniLM-L6-v2", ask(HI).conversation()))
        .hasMessageContaining("POST /v1/embeddings");
    assertThatThrownBy(() -> Work.embeddings("assay-guide", List.of("Hi")))
        .hasMessageContaining("POST /v1/chat/completions");
  }

  @Test
  void theAnswerIsAsDocumented() {
    byte[] body =
        ApiJson.MAPPER.writeValueAsBytes(
            ChatCompletion.of("assay-guide", 7, ANSWER.toBytes(), PROOF));
    String sent = "{\"model\":\"assay-guide\",\"temperature\":0," + HI + "}";
    Contract.check("POST", PATH, sent, 200, "application/json", body);
    JsonNode answer = JSON.readTree(body);
    assertThat(answer.at("/choices/0/message/content").asString("")).isEqualTo("So it is.");
    assertThat(answer.at("/usage/total_tokens").asInt(0)).isEqualTo(8);
    assertThat(answer.at("/usage/cost").decimalValue()).isEqualByComparingTo("0.000025");
    assertThat(answer.at("/assay/cost").stringValue()).isEqualTo("25");
  }

  @Test
  void whatADeviceSendsInsteadOfAnAnswerIsNoFaultOfTheClient() {
    assertThatThrownBy(() -> ChatCompletion.of("assay-guide", 7, new byte[] {1}, PROOF))
        .isInstanceOfSatisfying(
            RefusedException.class, refused -> assertThat(refused.status()).isEqualTo(503));
  }

  @Test
  void asAStreamItEndsAsClientsExpect() {
    ChatCompletion whole = ChatCompletion.of("assay-guide", 7, ANSWER.toBytes(), PROOF);
    String[] events = whole.events(true).split("\n\n", -1);
    assertThat(events).hasSize(5);
    assertThat(chunk(events[0]).at("/choices/0/delta/content").asString("")).isEqualTo("So it is.");
    assertThat(chunk(events[0]).at("/choices/0/finish_reason").isNull()).isTrue();
    assertThat(chunk(events[1]).at("/choices/0/finish_reason").asString("")).isEqualTo("stop");
    assertThat(chunk(events[2]).at("/usage/completion_tokens").asInt(0)).isEqualTo(2);
    assertThat(events[3]).isEqualTo("data: [DONE]");
  }

  @Test
  void aStreamEndsWithItsCostEvenIfTheClientDidNotAskForTheUsage() {
    ChatCompletion whole = ChatCompletion.of("assay-guide", 7, ANSWER.toBytes(), PROOF);
    JsonNode asked = chunk(whole.events(true).split("\n\n", -1)[2]);
    JsonNode unasked = chunk(whole.events(false).split("\n\n", -1)[2]);

    assertThat(asked.at("/usage/cost").decimalValue()).isEqualByComparingTo("0.000025");
    assertThat(asked.path("choices")).isEmpty();
    assertThat(unasked.path("usage")).isEqualTo(asked.path("usage"));
    assertThat(unasked.path("choices")).hasSize(1);
  }

  @Test
  void embeddingsHaveTheirCostToo() {
    byte[] oneVector = ByteBuffer.allocate(12).putInt(1).putInt(1).putFloat(1).array();
    Object response = EmbeddingsResponse.writer("all-MiniLM-L6-v2", false).of(oneVector, 3, PROOF);
    JsonNode usage = JSON.readTree(ApiJson.MAPPER.writeValueAsBytes(response)).path("usage");

    assertThat(usage.path("cost").decimalValue()).isEqualByComparingTo("0.000025");
  }

  private static JsonNode chunk(String event) {
    assertThat(event).startsWith("data: ");
    return JSON.readTree(event.substring(6));
  }
}
