package network.assay.agent.engines.llama;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.oracle.models.chat.Vocabulary;

/**
 * Recovers the tokens that llama-server leaves out of a stream because they end inside a UTF-8
 * character. The next event carries their bytes and their number, which almost always fit only one
 * sequence of tokens.
 */
final class OmittedTokens {
  private static final int SOLUTIONS_MAX = 2;

  private final Map<String, List<Integer>> byBytes = new HashMap<>();

  OmittedTokens(Vocabulary vocabulary) {
    for (int id = 0; id < vocabulary.size(); id++) {
      byBytes
          .computeIfAbsent(new String(vocabulary.piece(id), ISO_8859_1), _ -> new ArrayList<>(1))
          .add(id);
    }
  }

  /**
   * Up to two sequences of {@code count} omitted tokens that spell the first {@code length} bytes.
   */
  List<List<Integer>> candidates(byte[] bytes, int length, int count) {
    Map<Integer, List<List<Integer>>> byEnd = Map.of(0, List.of(List.of()));
    for (int token = 0; token < count; token++) {
      Map<Integer, List<List<Integer>>> longer = new HashMap<>();
      byEnd.forEach((start, sequences) -> extend(bytes, start, length, sequences, longer));
      byEnd = longer;
    }
    return byEnd.getOrDefault(length, List.of());
  }

  private void extend(
      byte[] bytes,
      int start,
      int length,
      List<List<Integer>> sequences,
      Map<Integer, List<List<Integer>>> longer) {
    for (int end = start + 1; end <= length; end++) {
      if (Vocabulary.endsInsideCharacter(bytes, end)) {
        List<List<Integer>> found = longer.computeIfAbsent(end, _ -> new ArrayList<>());
        String piece = new String(bytes, start, end - start, ISO_8859_1);
        for (int id : byBytes.getOrDefault(piece, List.of())) {
          sequences.stream()
              .limit(SOLUTIONS_MAX - found.size())
              .forEach(known -> found.add(Stream.concat(known.stream(), Stream.of(id)).toList()));
        }
      }
    }
  }
}
