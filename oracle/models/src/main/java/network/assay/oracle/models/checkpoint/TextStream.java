package network.assay.oracle.models.checkpoint;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.Channel;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.request.CheckpointRequest;

/**
 * Streams a checkpoint's reasoning and text while it writes them. vLLM's streaming parser takes
 * quadratic time and differs from its whole parse, so it is not used.
 *
 * <p>Markers split the raw text into runs. At the start of a run, one whole parse says whether it
 * is reasoning or content. The run is then streamed up to the next marker. Everything else waits
 * for the signed message.
 */
final class TextStream {
  /** Keeps the time linear in the answer's length. */
  private static final int PARSES_MAX = 8;

  private static final int LABEL_CHARS_MAX = 16;

  /** Markers that some vocabularies spell with ordinary tokens. */
  private static final List<String> SPELLED =
      List.of("<think>", "</think>", "<tool_call>", "<function");

  private final CheckpointRequest request;
  private final ControlTokens controls;
  private final Function<int[], Optional<ParsedAnswer>> parser;
  private final boolean isParsed;
  private final StringBuilder raw = new StringBuilder();
  private final Set<Channel> used = EnumSet.noneOf(Channel.class);
  private State state;
  private int parses;
  private int runStart;

  /** The start of the text that has been neither sent nor passed over. */
  private int pending;

  /** The text before this has no further marker. */
  private int scanned;

  private enum State {
    UNKNOWN_RUN,
    STREAMING,
    HIDDEN_RUN,
    ENDED
  }

  TextStream(
      CheckpointRequest request,
      CheckpointCodec codec,
      ControlTokens controls,
      Function<int[], Optional<ParsedAnswer>> parser) {
    this.request = request;
    this.controls = controls;
    this.parser = parser;
    this.isParsed = codec.isParsed(request);
    this.state =
        !request.chat().stream() ? State.ENDED : isParsed ? State.UNKNOWN_RUN : State.STREAMING;
  }

  /** Returns what to stream for new text. */
  String add(String text, List<Integer> tokens) {
    if (text.chars().anyMatch(next -> Channel.ofMark((char) next).isPresent())) {
      state = State.ENDED;
    }
    if (state == State.ENDED || !isParsed) {
      return state == State.ENDED ? "" : text;
    }
    raw.append(text);
    StringBuilder delta = new StringBuilder();
    while (scanned < raw.length() && !mayStartMarker(scanned)) {
      int marker = markerLength(scanned);
      if (marker > 0) {
        send(delta, tokens);
        pending = scanned + marker;
        runStart = pending;
        state = State.UNKNOWN_RUN;
      }
      scanned += Math.max(1, marker);
    }
    send(delta, tokens);
    return delta.toString();
  }

  private void send(StringBuilder delta, List<Integer> tokens) {
    // Parsers drop the white space before a marker.
    int end = scanned;
    while (state != State.HIDDEN_RUN
        && end > pending
        && Character.isWhitespace(raw.charAt(end - 1))) {
      end--;
    }
    if (state == State.UNKNOWN_RUN && end > pending) {
      classify(raw.substring(pending, end), tokens).ifPresent(delta::append);
    } else if (state == State.STREAMING) {
      delta.append(raw, pending, end);
    }
    pending = end;
  }

  /** Returns the run's start with its channel's mark, if the run is streamed. */
  private Optional<String> classify(String run, List<Integer> tokens) {
    String start = run.strip();
    state = State.HIDDEN_RUN;
    // Some models write their calls as bare JSON or Python, which parses as content until it is
    // complete.
    boolean mayBeCall = !request.tools().isEmpty() && "{[".indexOf(start.charAt(0)) >= 0;
    if (mayBeCall || used.contains(Channel.CONTENT) || ++parses > PARSES_MAX) {
      return Optional.empty();
    }
    return parser
        .apply(tokens.stream().mapToInt(Integer::intValue).toArray())
        .flatMap(parsed ->
            Stream.of(Channel.values())
                .filter(channel ->
                    !used.contains(channel)
                        && text(parsed, channel).stripLeading().startsWith(start))
                .findFirst()
                .map(channel -> {
                  used.add(channel);
                  state = State.STREAMING;
                  return channel.mark() + (text(parsed, channel).startsWith(run) ? run : start);
                }));
  }

  private static String text(ParsedAnswer parsed, Channel channel) {
    return channel == Channel.REASONING ? parsed.reasoning() : parsed.content();
  }

  private int markerLength(int at) {
    int spelled =
        SPELLED.stream()
            .filter(marker -> rest(at, marker.length()).equals(marker))
            .mapToInt(String::length)
            .findFirst()
            .orElse(0);
    // DeepSeek's marker is an ordinary "<" and a control token.
    int bracketed =
        raw.charAt(at) == '<' && at + 1 < raw.length() ? controls.lengthAt(raw, at + 1) : 0;
    if (endsLabel(at)) {
      return 1;
    }
    return Math.max(
        controls.lengthAt(raw, at), Math.max(spelled, bracketed > 0 ? bracketed + 1 : 0));
  }

  /** Gemma 4 names a channel on the first line of its run. */
  private boolean endsLabel(int at) {
    return state == State.HIDDEN_RUN
        && raw.charAt(at) == '\n'
        && at - runStart <= LABEL_CHARS_MAX
        && raw.substring(runStart, at).matches("\\w+");
  }

  private boolean mayStartMarker(int at) {
    int left = raw.length() - at;
    return SPELLED.stream()
        .anyMatch(marker -> left < marker.length() && marker.startsWith(rest(at, left)));
  }

  private String rest(int at, int length) {
    return raw.substring(at, Math.min(raw.length(), at + length));
  }
}
