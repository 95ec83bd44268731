package network.assay.oracle.verify.attest.policy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import network.assay.oracle.verify.attest.Facts;
import org.jspecify.annotations.Nullable;

/**
 * A set of reference values, such as the measurements of one build of a workload. Evidence matches
 * only if every listed fact matches. A policy has one reference per accepted build.
 *
 * @param name a human-readable name
 * @param facts the expected value for each measurement or identity name; never empty
 */
public record Reference(String name, Map<String, Expected> facts) {

  public sealed interface Expected {

    boolean matches(String got);
  }

  /**
   * Matches any of the given values.
   *
   * @param values the values in lower case; an empty set matches nothing
   */
  public record OneOf(Set<String> values) implements Expected {
    public OneOf {
      values = Collections.unmodifiableSet(new TreeSet<>(values));
    }

    @Override
    public boolean matches(String got) {
      return values.contains(got.toLowerCase(java.util.Locale.ROOT));
    }

    @Override
    public String toString() {
      return values.size() == 1 ? values.iterator().next() : "one of " + values;
    }
  }

  public record AtLeast(long min) implements Expected {
    @Override
    public boolean matches(String got) {
      try {
        return !got.isEmpty() && got.length() <= 18 && Long.parseLong(got) >= min;
      } catch (NumberFormatException e) {
        return false;
      }
    }

    @Override
    public String toString() {
      return "at least " + min;
    }
  }

  /** Refuses a reference that expects nothing: it would match everything. */
  public Reference {
    if (facts.isEmpty()) {
      throw new IllegalArgumentException(
          "reference " + name + ": got no facts, expected at least one");
    }
    facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
  }

  /** Describes the first fact that does not match, or returns null if all match. */
  @Nullable String mismatch(Facts read) {
    for (Map.Entry<String, Expected> wanted : facts.entrySet()) {
      String got = fact(read, wanted.getKey());
      if (got == null) {
        return wanted.getKey() + " is not in the evidence";
      }
      if (!wanted.getValue().matches(got)) {
        return wanted.getKey() + " is " + got;
      }
    }
    return null;
  }

  private static @Nullable String fact(Facts read, String name) {
    String measured = read.measurements().get(name);
    return measured != null ? measured : read.identity().get(name);
  }

  @Override
  public String toString() {
    return name + " " + facts;
  }
}
