package network.assay.agent.execute.container;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The host and the inclusive port range through which consumers connect to their containers.
 *
 * @param host this machine's public name or address
 */
public record PublicPorts(String host, int first, int last) {
  private static final Pattern HOST =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?");
  private static final int RANGE_MAX = 10_000;

  public PublicPorts {
    if (!HOST.matcher(host).matches()
        || first < 1_024
        || last < first
        || last > 65_535
        || last - first >= RANGE_MAX) {
      throw new IllegalArgumentException(
          ("Serving needs a host and at most %d ports from 1024 to 65535, but has"
                  + " \"%s\" and %d to %d.")
              .formatted(RANGE_MAX, ArgumentRules.cut(host), first, last));
    }
  }

  public int size() {
    return last - first + 1;
  }

  /** Chooses {@code count} ports that no other job uses, or returns empty if too few are free. */
  public Optional<List<Integer>> choose(int count, Set<Integer> taken) {
    List<Integer> free =
        IntStream.rangeClosed(first, last)
            .filter(port -> !taken.contains(port))
            .limit(count)
            .boxed()
            .toList();
    return free.size() == count ? Optional.of(free) : Optional.empty();
  }
}
