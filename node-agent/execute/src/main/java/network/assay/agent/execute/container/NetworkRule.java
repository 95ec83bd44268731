package network.assay.agent.execute.container;

import java.util.List;
import network.assay.contracts.protocol.admission.ContainerRules;

/** The outgoing network access of a container. */
public sealed interface NetworkRule {

  /** No network except the container's own loopback. This is the default. */
  record None() implements NetworkRule {}

  /** Allows connections only to the listed {@code host:port} targets. */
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
