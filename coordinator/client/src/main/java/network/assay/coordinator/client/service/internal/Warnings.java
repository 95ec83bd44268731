package network.assay.coordinator.client.service.internal;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Says each problem once, until the service is well again. */
final class Warnings {
  private static final int REMEMBERED_MAX = 100;

  private final Consumer<String> out;
  private final Set<String> said = new HashSet<>();

  Warnings(Consumer<String> out) {
    this.out = out;
  }

  void say(String problem) {
    if (said.size() >= REMEMBERED_MAX) {
      clear();
    }
    if (said.add(problem)) {
      out.accept(problem);
    }
  }

  void clear() {
    said.clear();
  }
}
