package network.assay.oracle.models.chat;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** The variables, the output and the branches of one evaluation of a template. */
final class TemplateRun {
  /** A template is untrusted. A unit is about the work of copying one character. */
  private static final long WORK_MAX = 64L << 20;

  private static final int STEP_WORK = 200;

  /** The template needs something whose result in llama.cpp is not certain. */
  static final class Unsupported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unsupported() {
      super(null, null, false, false);
    }
  }

  /** The values other than strings, longs, booleans, lists, maps and namespaces. */
  enum Special {
    NONE,
    UNDEFINED,
    /** Reading a variable with this value is unsupported. */
    UNKNOWN
  }

  /** The only value that a template can change. */
  record Namespace(Map<String, Object> fields) {}

  private final StringBuilder output = new StringBuilder();
  private final BitSet branches = new BitSet();
  private final Deque<Map<String, Object>> scopes = new ArrayDeque<>();
  private long work;

  TemplateRun(Map<String, Object> variables) {
    scopes.push(new HashMap<>(variables));
  }

  Object get(String name) {
    spend(STEP_WORK);
    for (Map<String, Object> scope : scopes) {
      Object value = scope.get(name);
      if (value == Special.UNKNOWN) {
        throw new Unsupported();
      } else if (value != null) {
        return value;
      }
    }
    return Special.UNDEFINED;
  }

  void set(String name, Object value) {
    scopes.getFirst().put(name, value);
  }

  void enterLoop() {
    scopes.push(new HashMap<>());
  }

  /** llama.cpp keeps the variables of the last iteration, and Jinja does not. */
  void nextIteration() {
    spend(STEP_WORK);
    scopes.getFirst().replaceAll((_, _) -> Special.UNKNOWN);
  }

  void leaveLoop() {
    scopes.pop();
  }

  /** Records the outcome of the condition with this number, and returns it. */
  boolean branch(int number, boolean taken) {
    spend(STEP_WORK);
    branches.set(2 * number + (taken ? 1 : 0));
    return taken;
  }

  /** Counts the work of reading or making a value, and returns it. */
  Object counted(Object value) {
    spend(STEP_WORK + (value instanceof String text ? text.length() : 0L));
    return value;
  }

  void write(String text) {
    // The factor bounds the output to 8 million characters.
    spend(STEP_WORK + 8L * text.length());
    output.append(text);
  }

  private void spend(long units) {
    work += units;
    if (work > WORK_MAX) {
      throw new Unsupported();
    }
  }

  String output() {
    return output.toString();
  }

  BitSet branches() {
    return branches;
  }
}
