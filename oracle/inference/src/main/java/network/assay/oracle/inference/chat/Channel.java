package network.assay.oracle.inference.chat;

import java.util.Optional;

/**
 * Where a checkpoint's streamed text belongs. A stream starts as content. Each mark is a Unicode
 * noncharacter, and switches the channel of what follows it.
 */
public enum Channel {
  REASONING('\uFDD0'),
  CONTENT('\uFDD1');

  private final char mark;

  Channel(char mark) {
    this.mark = mark;
  }

  public char mark() {
    return mark;
  }

  public static Optional<Channel> ofMark(char next) {
    return next == REASONING.mark
        ? Optional.of(REASONING)
        : next == CONTENT.mark ? Optional.of(CONTENT) : Optional.empty();
  }
}
