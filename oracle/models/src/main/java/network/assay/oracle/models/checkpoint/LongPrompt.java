package network.assay.oracle.models.checkpoint;

import java.util.List;
import java.util.Random;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.chat.PromptCodec;

/**
 * A made-up logbook of any length, with a question about it. It is part of the protocol, so it must
 * never change.
 */
public final class LongPrompt {
  /** Sparse attention starts to select positions below this length. */
  public static final int TOKENS = 4_200;

  private static final int LINES_MAX = 200_000;
  private static final int MEASURED_LINES = 40;
  private static final List<String> SHIPS =
      List.of("Albatross", "Bergen", "Corsair", "Dunlin", "Esperanza", "Fulmar", "Gannet");
  private static final List<String> CARGOES =
      List.of("salt", "timber", "wool", "copper ore", "barley", "glass", "olive oil", "slate");
  private static final List<String> EVENTS =
      List.of(
          "The crew repaired a sail.",
          "Fog delayed the pilot.",
          "A customs officer inspected the hold.",
          "The captain hired a new cook.",
          "Two crates fell into the water.");

  private LongPrompt() {}

  /** Greedy, so that another engine mostly writes the same answer. */
  public static Call of(int lines, int answerTokens) {
    if (lines < 1 || lines > LINES_MAX) {
      throw new ModelException("A long prompt has 1 to %,d lines.".formatted(LINES_MAX));
    }
    Random random = new Random(1);
    StringBuilder text = new StringBuilder("This is the logbook of a harbour.\n\n");
    for (int day = 1; day <= lines; day++) {
      text.append("Day ").append(day).append(": The ").append(pick(SHIPS, random));
      text.append(" unloaded ").append(10 + random.nextInt(90)).append(" tons of ");
      text.append(pick(CARGOES, random)).append(". ").append(pick(EVENTS, random)).append('\n');
    }
    text.append("\nWrite an essay about life in this harbour, with examples from the logbook.");
    return CalibrationPrompts.greedy(text.toString(), answerTokens);
  }

  /** How many lines give a prompt of at most this many tokens, and nearly as many. */
  public static int linesFor(PromptCodec codec, int tokens) {
    int lines =
        Math.max(1, (int) ((long) tokens * MEASURED_LINES / tokensOf(codec, MEASURED_LINES)));
    int found = tokensOf(codec, lines);
    lines = Math.max(1, (int) ((long) lines * tokens / found));
    while (lines > 1 && tokensOf(codec, lines) > tokens) {
      lines -= 1 + lines / 200;
    }
    return lines;
  }

  private static int tokensOf(PromptCodec codec, int lines) {
    try {
      return codec.prompt(of(lines, 1)).tokens().length;
    } catch (RequestRefused tooLong) {
      // The numbers of later days take more tokens, so an estimate can exceed the context.
      return lines > MEASURED_LINES ? tokensOf(codec, lines / 2) * 21 / 10 : Integer.MAX_VALUE;
    }
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
