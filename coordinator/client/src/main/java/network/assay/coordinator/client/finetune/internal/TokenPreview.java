package network.assay.coordinator.client.finetune.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a training will learn from its data.
 *
 * @param tokens of all examples, after cutting
 * @param cut how many examples exceed the token limit
 * @param split how many examples become one sequence for each answer
 * @param sample the first example
 */
public record TokenPreview(long tokens, long cut, long split, List<Piece> sample) {
  private static final int PIECE_CHARS_MAX = 300;
  private static final int PIECES_MAX = 24;

  /** A run of tokens that are all learned, or all only read. */
  public record Piece(String text, boolean learned) {}

  /**
   * Without a tokenizer: three bytes make a token, and the JSON syntax stands for the chat
   * template.
   */
  public static TokenPreview estimate(List<String> lines, int maxTokens) {
    int[] sizes = lines.stream().mapToInt(line -> line.getBytes(UTF_8).length / 3).toArray();
    return new TokenPreview(
        Arrays.stream(sizes).mapToLong(size -> Math.min(size, maxTokens)).sum(),
        Arrays.stream(sizes).filter(size -> size > maxTokens).count(),
        0,
        pieces(JsonMapper.shared().readTree(lines.getFirst())));
  }

  private static List<Piece> pieces(JsonNode example) {
    return example.has("text")
        ? List.of(new Piece(example.path("text").asString(), true))
        : example
            .path("messages")
            .valueStream()
            .flatMap(message ->
                Stream.of(
                    new Piece("\n" + message.path("role").asString() + ": ", false),
                    new Piece(textWithCalls(message), message.path("weight").asInt(0) == 1)))
            .toList();
  }

  private static String textWithCalls(JsonNode message) {
    return message.path("content").asString()
        + message
            .path("tool_calls")
            .valueStream()
            .map(call -> call.path("function").toString())
            .collect(Collectors.joining());
  }

  public List<String> notices(int maxTokens) {
    List<String> notices = new ArrayList<>();
    notices.add("The first example, with the learned tokens in [[ ]]:");
    marked().strip().lines().forEach(line -> notices.add("  " + line));
    notices.add(
        cut == 0
            ? "No example exceeds %d tokens.".formatted(maxTokens)
            : "Cut to %d tokens: %s. A long prompt loses its start, and a long answer its end."
                .formatted(maxTokens, TrainingData.count(cut)));
    if (split > 0) {
      notices.add(
          "Learned one answer at a time, because the model's template rewrites earlier turns: %s."
              .formatted(TrainingData.count(split)));
    }
    return notices;
  }

  private String marked() {
    String shown =
        sample.stream()
            .limit(PIECES_MAX)
            .map(piece ->
                piece.learned ? "[[" + shortened(piece.text) + "]]" : shortened(piece.text))
            .collect(Collectors.joining());
    return sample.size() > PIECES_MAX ? shown + " …" : shown;
  }

  private static String shortened(String text) {
    int half = PIECE_CHARS_MAX / 2;
    return text.codePointCount(0, text.length()) <= PIECE_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, half))
            + " … "
            + text.substring(text.offsetByCodePoints(text.length(), -half));
  }
}
