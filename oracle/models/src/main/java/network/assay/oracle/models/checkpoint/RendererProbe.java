package network.assay.oracle.models.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a renderer says about its model, and makes of fixed conversations. vLLM's own fingerprint
 * leaves out the parsers and the date. The conversations are part of the protocol, so they must
 * never change.
 *
 * @param renderings of those that the template accepts
 */
public record RendererProbe(JsonNode model, List<Renderer.Rendering> renderings) {
  private static final JsonNode CONVERSATIONS =
      JsonMapper.shared()
          .readTree(
              """
              [{"messages": [{"role": "user", "content": "Qué día es hoy? 你好"}]},
               {"messages": [{"role": "user", "content": "Hi"}], "reasoning_effort": "high"},
               {"messages": [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "Hi"},
                             {"role": "assistant", "content": "Hello.", "reasoning": "A greeting."},
                             {"role": "user", "content": "Count."}],
                "reasoning_effort": "none", "response_format": {"type": "json_object"}},
               {"messages": [{"role": "user", "content": "How high is the tide?"},
                             {"role": "assistant", "content": "", "reasoning": "The gauge knows.",
                              "tool_calls": [{"id": "call00001", "type": "function",
                                              "function": {"name": "gauge", "arguments": "{\\"port\\": \\"Brest\\"}"}}]},
                             {"role": "tool", "tool_call_id": "call00001", "content": "6.1 m"}],
                "tools": [{"type": "function", "function": {"name": "gauge", "description": "Reads a tide gauge.",
                           "parameters": {"type": "object", "properties": {"port": {"type": "string"}}}}}],
                "tool_choice": "required"}]
              """);

  public static RendererProbe of(Renderer renderer) {
    return new RendererProbe(
        renderer.describe(),
        CONVERSATIONS
            .valueStream()
            .flatMap(each -> render(renderer, (ObjectNode) each).stream())
            .toList());
  }

  private static Optional<Renderer.Rendering> render(Renderer renderer, ObjectNode conversation) {
    try {
      return Optional.of(renderer.render(conversation, List.of()));
    } catch (RequestRefused _) {
      return Optional.empty();
    }
  }

  public String hash() {
    String prompts =
        renderings.stream()
            .map(each -> Arrays.toString(each.prompt().tokens()) + each.grammar())
            .collect(Collectors.joining("\n"));
    return Hashes.sha256Hex((model + "\n" + prompts).getBytes(UTF_8));
  }
}
