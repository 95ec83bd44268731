package network.assay.agent.execute.container;

import java.util.List;
import network.assay.contracts.protocol.admission.ContainerRules;

/** Whom a container may talk to. */
public sealed interface NetworkRule {

  /** Nobody: no interface but its own loopback. The default. */
  record None() implements NetworkRule {}

  /** Only these, each as {@code host:port}; nothing else, by no way. */
  record Egress(List<String> targets) implements NetworkRule {
    private static final int TARGETS_MAX = 32;

    public Egress {
      targets = List.copyOf(targets);
      if (targets.isEmpty() || targets.size() > TARGETS_MAX) {
        throw new IllegalArgumentException(
            "Egress needs 1 to " + TARGETS_MAX + " targets, but has " + targets.size() + ".");
      }
      for (String target : targets) {
        if (!ContainerRules.isEgressTarget(target)) {
          throw new IllegalArgumentException(
              "An egress target must be host:port, but is \"" + ArgumentRules.cut(target) + "\".");
        }
      }
    }
  }
}
