package network.assay.oracle.inference.chat;

import java.util.List;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.OutputRules;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.workload.Call;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Splits an answer into its reasoning trace, text and tool calls while it arrives. It never passes
 * on markup.
 */
final class AnswerParser extends AnswerParts {
  private static final String TAG_ON_NEW_LINE = "\n" + ToolCall.OPEN;

  private enum State {
    START,
    TRACE,
    AFTER_TRACE,
    TEXT,
    NAME,
    ARGUMENTS,
    INPUT,
    AFTER_CALL
  }

  private final StringBuilder received = new StringBuilder();

  private final OutputRules rules;

  /** Characters that may yet become markup. */
  private final StringBuilder held = new StringBuilder();

  private State state;
  private int depth;
  private boolean inString;
  private boolean escaped;

  AnswerParser(ChatRequest request) {
    rules = request.rules();
    state = request.thinks() ? State.START : State.TEXT;
  }

  @Override
  void receive(String piece) {
    received.append(piece);
    add(piece);
  }

  @Override
  void finish(ChatOutput answer) {
    if (!answer.text().startsWith(received.toString())) {
      throw streamDiffers();
    }
    add(answer.text().substring(received.length()));
    end(answer.finish() == ChatOutput.Finish.STOP);
  }

  private void add(String piece) {
    for (int at = 0; at < piece.length(); at++) {
      add(piece.charAt(at));
    }
  }

  /** Ends the answer. If it was cut off, the start of a tag is dropped. */
  private void end(boolean complete) {
    if ((state == State.TEXT || state == State.START) && (complete || held.indexOf("<") < 0)) {
      text.text.append(held);
    }
  }

  @Override
  boolean endsInsideCall() {
    return state == State.NAME || state == State.ARGUMENTS || state == State.INPUT;
  }

  @Override
  int completeCalls() {
    return calls.size() - (state == State.ARGUMENTS || state == State.INPUT ? 1 : 0);
  }

  private void add(char next) {
    held.append(next);
    switch (state) {
      case START -> {
        if (ChatOutput.TRACE_START.contentEquals(held)) {
          enter(State.TRACE);
        } else if (!ChatOutput.TRACE_START.startsWith(held.toString())) {
          readAgainAsText();
        }
      }
      case TRACE ->
          passUntil(
              trace, List.of("\n" + ChatOutput.TRACE_END, ChatOutput.TRACE_END), State.AFTER_TRACE);
      case AFTER_TRACE -> {
        if (next == '\n') {
          held.setLength(0);
        } else {
          readAgainAsText();
        }
      }
      case TEXT -> passUntil(text, tags(), State.NAME);
      case NAME -> name();
      case ARGUMENTS -> argument(next);
      case INPUT -> input(next);
      case AFTER_CALL -> passUntil(new Growing(), List.of(TAG_ON_NEW_LINE), State.NAME);
    }
  }

  private List<String> tags() {
    return switch (rules.calls()) {
      case NOWHERE -> List.of();
      case AT_START -> text.text.isEmpty() ? List.of(ToolCall.OPEN) : List.of();
      case AFTER_TEXT -> List.of(TAG_ON_NEW_LINE, ToolCall.OPEN);
    };
  }

  private void passUntil(Growing target, List<String> markers, State next) {
    while (!held.isEmpty()
        && markers.stream().noneMatch(marker -> marker.startsWith(held.toString()))) {
      target.text.append(held.charAt(0));
      held.deleteCharAt(0);
    }
    if (markers.contains(held.toString())) {
      enter(next);
    }
  }

  private void name() {
    int end = held.length() - ToolCall.AFTER_NAME.length();
    if (end > ToolCall.BEFORE_NAME.length() && held.indexOf(ToolCall.AFTER_NAME, end) == end) {
      String name = held.substring(ToolCall.BEFORE_NAME.length(), end);
      calls.add(new Call(name, rules.customTools().contains(name), new Growing()));
      enter(calls.getLast().isCustom() ? State.INPUT : State.ARGUMENTS);
    }
  }

  private void argument(char next) {
    if (!inString && next == '}' && depth == 0) {
      enter(State.AFTER_CALL);
      return;
    }
    calls.getLast().arguments().text.append(next);
    held.setLength(0);
    depth += inString ? 0 : next == '{' ? 1 : next == '}' ? -1 : 0;
    inString ^= next == '"' && !escaped;
    escaped = next == '\\' && !escaped;
  }

  /** Decodes the one JSON string in a custom tool's arguments. */
  private void input(char next) {
    if (!inString) {
      inString = held.length() > ToolCall.BEFORE_INPUT.length();
      held.setLength(inString ? 0 : held.length());
    } else if (held.charAt(0) == '"') {
      enter(State.AFTER_CALL);
    } else if (held.charAt(0) != '\\' || held.length() == (held.indexOf("u") == 1 ? 6 : 2)) {
      calls
          .getLast()
          .arguments()
          .text
          .append(held.length() == 1 ? String.valueOf(next) : unescaped());
      held.setLength(0);
    }
  }

  private String unescaped() {
    try {
      return JsonMapper.shared().readTree("\"" + held + "\"").asString();
    } catch (JacksonException _) {
      return held.toString();
    }
  }

  private void readAgainAsText() {
    String start = held.toString();
    enter(State.TEXT);
    add(start);
  }

  private void enter(State next) {
    state = next;
    inString = false;
    held.setLength(0);
  }
}
