package network.assay.testchain.bench.busy.standin;

import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;

/** A model whose tokens are words of four bytes, and whose logits depend only on the position. */
public final class WordModel {
  public static final int CONTEXT_TOKENS = 262_144;

  /** Includes the end token. */
  public static final int ANSWER_TOKENS = 500;

  static final int END = 0;
  static final float NOISE = 0.05f;

  private static final int LETTERS = 26;
  private static final int WORDS = LETTERS * LETTERS * LETTERS;
  static final int VOCABULARY_SIZE = WORDS + 1;

  /** As many logits as an audit asks for. */
  private static final int RANKS = 64;

  private static final float TOP_LOGIT = 10;
  private static final float LOGIT_STEP = 0.25f;
  private static final float CERTAIN_LOGIT = 60;

  enum Precision {
    FLOAT32,
    BFLOAT16
  }

  private WordModel() {}

  public static String randomText(Random random, int tokens) {
    return text(random.ints(tokens, 1, VOCABULARY_SIZE));
  }

  static String text(IntStream tokens) {
    StringBuilder text = new StringBuilder();
    tokens.forEach(token -> {
      text.append(' ');
      for (int unit = LETTERS * LETTERS; unit > 0; unit /= LETTERS) {
        text.append((char) ('a' + (token - 1) / unit % LETTERS));
      }
    });
    return text.toString();
  }

  /** A word outside the vocabulary gets the token of an arbitrary one. */
  static void tokenize(String text, IntConsumer tokens) {
    int word = 0;
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) == ' ') {
        continue;
      }
      word = word * LETTERS + (text.charAt(at) - 'a');
      if (at + 1 == text.length() || text.charAt(at + 1) == ' ') {
        tokens.accept(1 + Math.floorMod(word, WORDS));
        word = 0;
      }
    }
  }

  /** The most likely tokens at a position of an answer. */
  static TopLogits logits(int position, Precision precision) {
    int[] ids = new int[RANKS];
    float[] logits = new float[RANKS];
    float error = precision == Precision.BFLOAT16 ? NOISE : 0;
    for (int rank = 0; rank < RANKS; rank++) {
      ids[rank] = 1 + (position * RANKS + rank) % WORDS;
      logits[rank] = TOP_LOGIT - rank * LOGIT_STEP + (rank % 2 == 0 ? error : -error);
    }
    if (position == ANSWER_TOKENS - 1) {
      ids[0] = END;
      logits[0] = CERTAIN_LOGIT;
    }
    return new TopLogits(ids, logits);
  }
}
