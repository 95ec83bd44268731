package network.assay.agent.execute.container;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where consumers reach what their containers serve.
 *
 * @param host name or address of this machine as they see it
 * @param first port that may be used
 * @param last port that may be used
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

  /** So many ports that no other job has; empty where fewer are free. */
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
