package network.assay.oracle.inference.chat;

import java.util.ArrayList;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;

/** Splits one answer into its reasoning trace, text and tool calls while it arrives. */
abstract class AnswerParts {
  /** Text that grows, and is read in pieces. */
  static final class Growing {
    final StringBuilder text = new StringBuilder();
    private int taken;

    /** What was added since the last call. */
    String take() {
      String piece = text.substring(taken);
      taken = text.length();
      return piece;
    }
  }

  record Call(String name, boolean isCustom, Growing arguments) {}

  final Growing trace = new Growing();
  final Growing text = new Growing();
  final List<Call> calls = new ArrayList<>();

  /** Adds a piece of the device's stream. */
  abstract void receive(String piece);

  /**
   * Adds what the stream did not carry.
   *
   * @throws ModelException if the stream or the message differs from the signed text
   */
  abstract void finish(ChatOutput answer);

  boolean endsInsideCall() {
    return false;
  }

  int completeCalls() {
    return calls.size();
  }

  static ModelException streamDiffers() {
    return new ModelException("The provider streamed a text that differs from its signed output.");
  }
}
