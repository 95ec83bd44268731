package network.assay.coordinator.client.audit;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * A program and input that are used to compare providers, with the answers received.
 *
 * @param id the hash of the program and the input
 * @param kind the hash of the program without its input
 * @param asked the providers that were given this work, whether or not they answered
 * @param answers the hash of each provider's result files
 */
record Work(Bytes32 id, Bytes32 kind, Set<Address> asked, Map<Address, Bytes32> answers) {
  private static final int VOICES_MIN = 2;

  static Work fresh(Bytes32 id, Bytes32 kind) {
    return new Work(id, kind, new TreeSet<>(), new TreeMap<>());
  }

  /** Returns the most frequent answer, if at least two providers gave it and there is no tie. */
  Optional<Bytes32> agreed() {
    Map<Bytes32, Integer> voices = new HashMap<>();
    answers.values().forEach(answer -> voices.merge(answer, 1, Integer::sum));
    int most = most(voices.values());
    if (most < VOICES_MIN || voices.values().stream().filter(n -> n == most).count() > 1) {
      return Optional.empty();
    }
    return voices.entrySet().stream()
        .filter(entry -> entry.getValue() == most)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static int most(Collection<Integer> counts) {
    return counts.stream().mapToInt(Integer::intValue).max().orElse(0);
  }
}
