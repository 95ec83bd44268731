package network.assay.oracle.models.llama;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;

/** Follows an answer through a grammar, with the same code that llama-server uses. */
final class GrammarMask implements AutoCloseable {
  /** {@code llama_token_data}: id, logit and probability. */
  private static final long CANDIDATE_BYTES = 12;

  private final Libllama llama;
  private final MemorySegment sampler;

  GrammarMask(Libllama llama, MemorySegment vocabulary, String grammar) {
    this.llama = llama;
    try (Arena arena = Arena.ofConfined()) {
      sampler =
          llama.pointer(
              "llama_sampler_init_grammar",
              vocabulary,
              arena.allocateFrom(grammar),
              arena.allocateFrom("root"));
    }
  }

  /** Sets the logits of forbidden tokens to minus infinity, as far as they can matter. */
  void apply(float[] row, TopLogits top, int delivered) {
    mask(row, new int[] {delivered});
    mask(row, top.ids());
    if (IntStream.of(top.ids()).anyMatch(id -> row[id] == Float.NEGATIVE_INFINITY)) {
      mask(row, IntStream.range(0, row.length).toArray());
    }
  }

  /** The token must be allowed; libllama aborts the process otherwise. */
  void accept(int token) {
    llama.call("llama_sampler_accept", sampler, token);
  }

  @Override
  public void close() {
    llama.call("llama_sampler_free", sampler);
  }

  private void mask(float[] row, int[] ids) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment candidates = arena.allocate(CANDIDATE_BYTES * ids.length, 4);
      for (int i = 0; i < ids.length; i++) {
        candidates.set(JAVA_INT, CANDIDATE_BYTES * i, ids[i]);
      }
      // llama_token_data_array: data, size, selected, sorted
      MemorySegment array = arena.allocate(JAVA_LONG, 4);
      array.setAtIndex(ADDRESS, 0, candidates);
      array.setAtIndex(JAVA_LONG, 1, ids.length);
      llama.call("llama_sampler_apply", sampler, array);
      for (int i = 0; i < ids.length; i++) {
        row[ids[i]] += candidates.get(JAVA_FLOAT, CANDIDATE_BYTES * i + 4);
      }
    }
  }
}
