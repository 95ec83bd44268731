package network.assay.oracle.inference.chat.grammar;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.oracle.inference.chat.grammar.GbnfRules.Characters;
import network.assay.oracle.inference.chat.grammar.GbnfRules.Repeat;
import network.assay.oracle.inference.chat.grammar.GbnfRules.Rule;
import network.assay.oracle.inference.chat.grammar.GbnfRules.Symbol;

/**
 * Checks an answer against a {@link Grammar} while it is generated. It follows every possible
 * parse, each as a stack of the symbols that are still expected. Not thread-safe.
 */
public final class GrammarMatcher {
  private static final int EMPTY = -1;

  /** The top of a stack, and the number of the stack below it. */
  private record Stack(Symbol top, int below) {}

  private record Waiting(Characters next, int below) {}

  private final GbnfRules rules;

  /** Equal stacks have one number, so that comparing them takes constant time. */
  private final Map<Stack, Integer> numbers = new HashMap<>();

  private final List<Stack> stacks = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private final CharsetDecoder decoder =
      UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
  private ByteBuffer undecoded = ByteBuffer.allocate(0);
  private boolean complete;

  public GrammarMatcher(String grammar) {
    rules = new GbnfRules(grammar);
    expand(List.of(push(new Rule("root"), EMPTY)));
  }

  /**
   * Adds bytes of UTF-8. A part of a character is checked when its rest follows.
   *
   * @return whether the text so far is the start of a sentence
   */
  public boolean add(byte[] piece) {
    undecoded =
        ByteBuffer.allocate(undecoded.remaining() + piece.length).put(undecoded).put(piece).flip();
    CharBuffer text = CharBuffer.allocate(undecoded.remaining());
    decoder.decode(undecoded, text, false);
    text.flip().codePoints().forEach(this::step);
    return complete || !waiting.isEmpty();
  }

  /** Whether the text may end here. */
  public boolean isComplete() {
    return complete && !undecoded.hasRemaining();
  }

  private void step(int point) {
    expand(
        waiting.stream()
            .filter(parse -> parse.next().contains(point))
            .map(Waiting::below)
            .toList());
  }

  /** Replaces rules and repetitions until each stack is empty or waits for a character. */
  private void expand(List<Integer> reached) {
    waiting.clear();
    Deque<Integer> open = new ArrayDeque<>(reached);
    Set<Integer> seen = new HashSet<>();
    while (!open.isEmpty()) {
      int number = open.pop();
      if (seen.add(number) && number != EMPTY) {
        expandTop(stacks.get(number), open);
      }
    }
    complete = seen.contains(EMPTY);
  }

  private void expandTop(Stack stack, Deque<Integer> open) {
    switch (stack.top()) {
      case Characters next -> waiting.add(new Waiting(next, stack.below()));
      case Rule rule ->
          rules.alternatives(rule).forEach(sequence -> open.push(pushAll(sequence, stack.below())));
      case Repeat(Symbol symbol, int min, int max) -> {
        if (min == 0) {
          open.push(stack.below());
        }
        if (max > 0) {
          Repeat rest =
              new Repeat(symbol, Math.max(0, min - 1), max == GbnfRules.UNBOUNDED ? max : max - 1);
          open.push(push(symbol, max == 1 ? stack.below() : push(rest, stack.below())));
        }
      }
    }
  }

  private int pushAll(List<Symbol> sequence, int below) {
    int number = below;
    for (Symbol symbol : sequence.reversed()) {
      number = push(symbol, number);
    }
    return number;
  }

  private int push(Symbol top, int below) {
    return numbers.computeIfAbsent(
        new Stack(top, below),
        stack -> {
          stacks.add(stack);
          return stacks.size() - 1;
        });
  }
}
