package network.assay.oracle.models.llama;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Penalties;

/**
 * A prompt and an answer to evaluate.
 *
 * @param grammar in GBNF; empty for none
 * @param stepwise evaluates the answer a few tokens at a time, with the kernels that generation
 *     uses, instead of in large batches
 * @param answered so many last tokens of the prompt are the start of the answer, which the grammar
 *     must allow
 */
public record Rerun(
    int[] prompt,
    int[] answer,
    String grammar,
    boolean stepwise,
    Penalties penalties,
    int answered) {
  static final int CONTEXT_STEP = 1024;

  public Rerun(int[] prompt, int[] answer, String grammar, boolean stepwise, Penalties penalties) {
    this(prompt, answer, grammar, stepwise, penalties, 0);
  }

  public Rerun(int[] prompt, int[] answer, String grammar, boolean stepwise) {
    this(prompt, answer, grammar, stepwise, Penalties.NONE);
  }

  /**
   * Asks only for the token after the start of an answer. A worker caches only prompts, so the
   * start becomes a part of the prompt, and each of its tokens is read once. A re-run reports on
   * the tokens of an answer, so the answer is a placeholder.
   */
  public static Rerun nextToken(int[] prompt, int[] start, String grammar) {
    int[] known = IntStream.concat(IntStream.of(prompt), IntStream.of(start)).toArray();
    return new Rerun(known, new int[] {0}, grammar, false, Penalties.NONE, start.length);
  }

  int length() {
    return prompt.length + answer.length;
  }

  /** The size of the KV cache: in steps, so that most re-runs reuse it. */
  int contextTokens() {
    return Math.ceilDiv(length(), CONTEXT_STEP) * CONTEXT_STEP;
  }

  int token(int position) {
    return position < prompt.length ? prompt[position] : answer[position - prompt.length];
  }

  void write(DataOutput out) throws IOException {
    for (int[] tokens : new int[][] {prompt, answer}) {
      out.writeInt(tokens.length);
      for (int token : tokens) {
        out.writeInt(token);
      }
    }
    byte[] text = grammar.getBytes(UTF_8);
    out.writeInt(text.length);
    out.write(text);
    out.writeBoolean(stepwise);
    penalties.write(out);
    out.writeInt(answered);
  }

  static Rerun read(DataInputStream in) throws IOException {
    return new Rerun(
        tokens(in),
        tokens(in),
        new String(in.readNBytes(in.readInt()), UTF_8),
        in.readBoolean(),
        Penalties.read(in),
        in.readInt());
  }

  private static int[] tokens(DataInputStream in) throws IOException {
    int[] tokens = new int[in.readInt()];
    for (int i = 0; i < tokens.length; i++) {
      tokens[i] = in.readInt();
    }
    return tokens;
  }
}
