package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;

/**
 * Adds up the weight of answers that may still fail an audit. Most sampled answers are re-run by
 * one oracle only, which could sign a pass and accuse later. So the passes of the f oracles that
 * have passed the most still count. Not thread-safe.
 */
final class Exposure {
  private final Map<Committee, Map<Address, BigInteger>> passed = new HashMap<>();
  private BigInteger open = BigInteger.ZERO;

  void add(BigInteger weight) {
    open = open.add(weight);
  }

  void addSampled(BigInteger weight, Committee committee, List<Address> passedBy) {
    if (passedBy.isEmpty()) {
      add(weight);
    } else if (passedBy.size() <= committee.f()) {
      passed
          .computeIfAbsent(committee, _ -> new HashMap<>())
          .merge(passedBy.getFirst(), weight, BigInteger::add);
    }
  }

  BigInteger total() {
    return passed.entrySet().stream()
        .flatMap(each ->
            each.getValue().values().stream()
                .sorted(Comparator.reverseOrder())
                .limit(each.getKey().f()))
        .reduce(open, BigInteger::add);
  }
}
