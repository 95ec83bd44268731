package network.assay.coordinator.client.rental.internal;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Says each problem once, until all is well again. */
public final class Warnings {
  private static final int REMEMBERED_MAX = 100;

  private final Consumer<String> out;
  private final Set<String> said = new HashSet<>();

  public Warnings(Consumer<String> out) {
    this.out = out;
  }

  public void say(String problem) {
    if (said.size() >= REMEMBERED_MAX) {
      clear();
    }
    if (said.add(problem)) {
      out.accept(problem);
    }
  }

  public void clear() {
    said.clear();
  }
}
