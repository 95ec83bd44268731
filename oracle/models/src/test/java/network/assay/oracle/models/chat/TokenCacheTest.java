package network.assay.oracle.models.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

class TokenCacheTest {
  private static final int START = -1;
  private static final int CONTROL = '|';
  private static final Bytes32 CONSUMER = Keccak.hashUtf8("consumer");

  private final List<String> read = new ArrayList<>();
  private final TokenCache cache = new TokenCache(this::tokenize, 2_000);

  /** One token for each character. */
  private int[] tokenize(ArrayNode parts, boolean startsText) {
    parts.valueStream().filter(JsonNode::isString).forEach(text -> read.add(text.asString()));
    return IntStream.concat(
            startsText ? IntStream.of(START) : IntStream.empty(),
            parts
                .valueStream()
                .flatMapToInt(
                    part -> part.isString() ? part.asString().chars() : IntStream.of(part.asInt())))
        .toArray();
  }

  /** Checks the tokens, and returns the texts that the cache had to tokenise. */
  private List<String> missed(Bytes32 owner, String... texts) {
    ArrayNode parts = JsonNodeFactory.instance.arrayNode().add(texts[0]);
    Arrays.stream(texts).skip(1).forEach(text -> parts.add(CONTROL).add(text));
    int[] expected = tokenize(parts, true);
    read.clear();
    assertThat(cache.tokenize(parts, owner)).isEqualTo(expected);
    return read;
  }

  @Test
  void onlyNewTextsAreTokenisedAndEachConsumerHasItsOwn() {
    assertThat(missed(CONSUMER, "a", "a", "", "b", "b")).containsExactly("a", "a", "", "b");
    assertThat(missed(CONSUMER, "a", "a", "", "b", "c")).containsExactly("c");
    assertThat(missed(Keccak.hashUtf8("another"), "a", "b")).containsExactly("a", "b");
  }

  @Test
  void aTextThatGivesTheSeparatorIsNotSplitWrongly() {
    assertThat(missed(CONSUMER, "a", "b|c", "d")).endsWith("a", "b|c", "d");
  }

  @Test
  void theOldestTextsAreForgotten() {
    missed(CONSUMER, "a".repeat(300));
    missed(CONSUMER, "b".repeat(300));
    assertThat(missed(CONSUMER, "a".repeat(300))).hasSize(1);
  }
}
