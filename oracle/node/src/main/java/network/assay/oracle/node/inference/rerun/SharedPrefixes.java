package network.assay.oracle.node.inference.rerun;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Transcript;

/**
 * Finds the turns of a run that a reference server evaluates together with the longest. The tokens
 * are compared, because a provider could give unrelated prompts one run to exceed its share.
 *
 * @param transcripts by leaf; must not throw
 * @param hasBranches whether a turn's end may differ, as when a client drops the model's reasoning
 */
record SharedPrefixes(Function<Bytes32, Optional<Transcript>> transcripts, boolean hasBranches) {
  /** The limits of reference_branches.py. */
  private static final int TAIL_TOKENS_MAX = 8_192;

  private static final int TAIL_PARTS = 4;

  /** How many further tokens the server evaluates for each such turn. */
  Map<Bytes32, Integer> tails(Bytes32 longest, List<Bytes32> turns) {
    Map<Bytes32, Integer> tails = new LinkedHashMap<>();
    int[] trunk = transcripts.apply(longest).map(SharedPrefixes::tokens).orElse(new int[0]);
    for (Bytes32 leaf : turns) {
      transcripts
          .apply(leaf)
          .flatMap(turn -> tail(turn, trunk))
          .ifPresent(tail -> tails.put(leaf, tail));
    }
    return tails;
  }

  private Optional<Integer> tail(Transcript turn, int[] trunk) {
    int[] text = tokens(turn);
    int shared = Arrays.mismatch(text, trunk);
    if (shared < 0 || shared == text.length) {
      return Optional.of(0);
    }
    // The last token of the prompt predicts the answer's first.
    int tail = text.length - Math.min(shared, turn.prompt().length - 1);
    boolean isShort = tail <= Math.min(TAIL_TOKENS_MAX, text.length / TAIL_PARTS);
    return hasBranches && isShort ? Optional.of(tail) : Optional.empty();
  }

  private static int[] tokens(Transcript transcript) {
    return IntStream.concat(IntStream.of(transcript.prompt()), IntStream.of(transcript.answer()))
        .toArray();
  }
}
