package network.assay.oracle.inference.chat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.ToolCall;

/**
 * Checks without the model's parsers that a message says what the raw text says. An audit checks
 * the exact parse, but only for a sample, and only after the client has run the calls.
 *
 * @param complete whether the model ended the text itself
 * @param tools the names of each offered tool's parameters
 * @param named whether the request names the only tool, so that the model may write just its
 *     arguments
 */
public record Grounding(
    String raw, boolean complete, Map<String, Set<String>> tools, boolean named) {
  private static final int CALLS_MAX = 128;
  private static final int OCCURRENCES_MAX = 16;
  private static final int MARKUP_CHARS_MAX = 160;
  private static final Pattern BEFORE_CONTENT = Pattern.compile("(^|[>\\]])\\s*$");

  /** Gemma 4 names the channel after its marker. */
  private static final Pattern BEFORE_REASONING = Pattern.compile("(^|[>\\]])(\\w{1,16}\\n)?\\s*$");

  private static final Pattern LEADING_MARKER = Pattern.compile("^\\s*<[^<>\\s]{1,64}>");

  private record Span(int start, int end) {}

  public Grounding(ChatOutput output, CheckpointRequest request) {
    this(
        output.text(),
        output.finish() == ChatOutput.Finish.STOP,
        request.tools(),
        request.conversation().path("tool_choice").isObject());
  }

  public boolean holds(ParsedAnswer message) {
    Optional<Span> reasoning = find(message.reasoning(), 0, BEFORE_REASONING);
    Optional<Span> content =
        reasoning.flatMap(span -> find(message.content(), span.end(), BEFORE_CONTENT));
    if (content.isEmpty() || !isMarkup(0, reasoning.orElseThrow().start())) {
      return false;
    }
    int reasoningEnd = reasoning.orElseThrow().end();
    Span text = content.get();
    if (message.calls().isEmpty()) {
      // A call that was cut off is left out, and a provider can cut any answer.
      return isMarkup(reasoningEnd, text.start())
          && (!complete || isMarkup(text.end(), raw.length()));
    }
    String rest = raw.substring(reasoningEnd, text.start()) + raw.substring(text.end());
    return complete
        && message.calls().size() <= CALLS_MAX
        && new CallGrounding(rest, tools, named).holds(message.calls());
  }

  /**
   * The message to sign: the parsers' own if it holds, and otherwise the nearest that does. An
   * honest device can thus always sign, and a call that cannot be checked reaches the client as
   * text.
   */
  public ParsedAnswer nearest(ParsedAnswer parsed) {
    List<ToolCall> calls = complete ? parsed.calls() : List.of();
    String afterReasoning =
        find(parsed.reasoning(), 0, BEFORE_REASONING)
            .map(span -> raw.substring(span.end()))
            .orElse(raw);
    return Stream.of(
            new ParsedAnswer(parsed.reasoning(), parsed.content(), calls),
            new ParsedAnswer(parsed.reasoning(), firstPiece(parsed.content()), calls),
            new ParsedAnswer(
                parsed.reasoning(),
                LEADING_MARKER.matcher(afterReasoning).replaceFirst(""),
                List.of()))
        .filter(this::holds)
        .findFirst()
        .orElse(ParsedAnswer.plain(raw));
  }

  /** Where the reasoning ends in the raw text. */
  public int reasoningEnd(ParsedAnswer message) {
    return find(message.reasoning(), 0, BEFORE_REASONING).map(Span::end).orElse(0);
  }

  /**
   * Some parsers join the texts between calls. This is the longest start that the raw text has in
   * one piece.
   */
  private String firstPiece(String content) {
    int found = 0;
    for (int step = Integer.highestOneBit(content.length()); step > 0; step /= 2) {
      if (found + step <= content.length() && raw.contains(content.substring(0, found + step))) {
        found += step;
      }
    }
    return content.substring(0, found);
  }

  /** The first place where the text stands between markers. */
  private Optional<Span> find(String text, int from, Pattern before) {
    if (text.isEmpty()) {
      return Optional.of(new Span(from, from));
    }
    int at = raw.indexOf(text, from);
    for (int tries = 0;
        at >= 0 && tries < OCCURRENCES_MAX;
        tries++, at = raw.indexOf(text, at + 1)) {
      int end = at + text.length();
      String next = raw.substring(end).stripLeading();
      if (before.matcher(raw.substring(Math.max(0, at - MARKUP_CHARS_MAX), at)).find()
          && (next.isEmpty() || "<[{]".indexOf(next.charAt(0)) >= 0)) {
        return Optional.of(new Span(at, end));
      }
    }
    return Optional.empty();
  }

  /** Markers have no spaces, so a sentence cannot hide among them. */
  private boolean isMarkup(int from, int to) {
    String gap = raw.substring(from, to).strip();
    return gap.length() <= MARKUP_CHARS_MAX && gap.replaceAll("<[^<>]{1,64}>", "").indexOf(' ') < 0;
  }
}
