package network.assay.testchain.bench.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.TokenEngine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests of the checkpoints' trials. A number determines each, and none of them calibrates.
 */
final class CheckpointRequests {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final List<String> CITIES =
      List.of("Lagos", "Oslo", "Lima", "Hanoi", "Quito", "Perth", "Tunis");
  private static final JsonNode WEATHER_TOOL =
      JSON.readTree(
          """
          [{"type": "function", "function": {"name": "get_weather", "description": "Get the weather in a city.",
            "parameters": {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}}}]
          """);
  private static final JsonNode SCHEMA =
      JSON.readTree(
          """
          {"type": "json_schema", "json_schema": {"strict": true, "schema": {"type": "object", "required": ["title", "year", "kind"],
            "properties": {"title": {"type": "string"}, "year": {"type": "integer"}, "kind": {"enum": ["essay", "code", "tale"]}}}}}
          """);

  /** The first pictures are those of the calibration. */
  private static final int FIRST_PICTURE = 100;

  private CheckpointRequests() {}

  /**
   * Seven languages and many samplers. One in six has a schema, and with tools one in six calls
   * one.
   */
  static Call honest(int number, boolean withTools) {
    if (withTools && number % 6 == 1) {
      return toolCall(number, number % 12 == 1 ? "auto" : "required");
    }
    ObjectNode body =
        ((ObjectNode) JSON.readTree(AuditRequests.honest(2 * number).body())).put("max_tokens", 64);
    return call(number % 6 == 4 ? body.set("response_format", SCHEMA) : body, "honest " + number);
  }

  static Call toolCall(int number, String choice) {
    ObjectNode body =
        JSON.createObjectNode()
            .put("max_tokens", 64)
            .put("temperature", 0.3)
            .put("tool_choice", choice)
            .set("tools", WEATHER_TOOL);
    body.putArray("messages")
        .addObject()
        .put("role", "user")
        .put("content", "What is the weather in " + CITIES.get(number % CITIES.size()) + "?");
    return call(body, "tool " + number);
  }

  /** Another picture with the same size gives the same prompt tokens. */
  static Call aboutPicture(int number, boolean swapped) {
    int picture = FIRST_PICTURE + 2 * number + (swapped ? 1 : 0);
    return call(
        ((ObjectNode) JSON.readTree(CalibrationPrompts.aboutPicture(picture, 64).body()))
            .put("seed", number),
        "picture");
  }

  /**
   * A prefill forgery: keeps the tokens, and takes their logits from one pass of the real model.
   */
  static Answer withLogitsOf(TokenEngine real, Answer answer) {
    Transcript written = Transcript.decode(answer.transcript()).orElseThrow();
    List<TopLogits> logits =
        real
            .prefill(EnginePrompt.of(written.prompt()), written.answer(), Prediction.TOKENS, false)
            .stream()
            .map(row -> row.top().first(Sampling.TOP_K))
            .toList();
    return new Answer(
        answer.output(),
        new Transcript(written.prompt(), written.answer(), logits, written.sampler()).encode(),
        answer.usage());
  }

  /** A search has schemas that xgrammar cannot enforce wholly, and that are refused if strict. */
  static Call relaxed(Call call) {
    return new Call(
        new String(call.body(), UTF_8)
            .replace("\"strict\":true", "\"strict\":false")
            .getBytes(UTF_8),
        call.nonce());
  }

  /** Keeps the honest tokens and text, and delivers a call for another city. */
  static Answer withAlteredCall(Answer honest) {
    ParsedAnswer altered =
        new ParsedAnswer("", "", List.of(new ToolCall("get_weather", "{\"city\": \"Atlantis\"}")));
    return new Answer(
        ChatOutput.decode(honest.output()).parsedAs(altered, 0).encode(),
        honest.transcript(),
        honest.usage());
  }

  /**
   * A conversation of about so many tokens with a tool, which streams and is therefore parsed while
   * it is written.
   */
  static Call ofLength(int tokens) {
    ObjectNode body = JSON.createObjectNode().put("stream", true).set("tools", WEATHER_TOOL);
    for (int turn = 0; turn < tokens / 250; turn++) {
      body.withArrayProperty("messages")
          .addObject()
          .put("role", turn % 2 == 0 ? "user" : "assistant")
          .put("content", " the old road led north".repeat(49));
    }
    return call(body, "length");
  }

  private static Call call(ObjectNode body, String nonce) {
    return new Call(JSON.writeValueAsBytes(body), Keccak.hashUtf8(nonce));
  }
}
