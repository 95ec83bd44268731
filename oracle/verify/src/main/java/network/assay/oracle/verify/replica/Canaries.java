package network.assay.oracle.verify.replica;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * A pool of canaries: jobs with a known result that are mixed in with real jobs to test providers.
 * They are earlier jobs whose replicas agreed. A provider cannot tell them from new jobs, because
 * it never receives one that it has already seen.
 */
public final class Canaries {

  public record Canary(Bytes32 specHash, Bytes32 resultRoot) {}

  private final int most;
  private final List<Canary> pool = new ArrayList<>();
  private final Map<Address, Set<Bytes32>> known = new HashMap<>();

  /** Creates a pool of at most {@code most} canaries, which evicts the oldest first. */
  public Canaries(int most) {
    this.most = most;
  }

  /**
   * Adds a job to the pool after its replicas have agreed on the result.
   *
   * @param answeredBy the providers that ran the job and must not receive it again
   */
  public void learn(Canary canary, Set<Address> answeredBy) {
    answeredBy.forEach(operator -> remember(operator, canary.specHash()));
    pool.add(canary);
    if (pool.size() > most) {
      Bytes32 gone = pool.removeFirst().specHash();
      known.values().forEach(specs -> specs.remove(gone));
    }
  }

  private void remember(Address operator, Bytes32 specHash) {
    known.computeIfAbsent(operator, _ -> new HashSet<>()).add(specHash);
  }

  /**
   * Decides at random whether a provider's next job is a canary. If so, returns a canary that is
   * new to this provider, and marks it as seen.
   *
   * @param seed a secret random value, fresh for each call
   * @param ratePpm the rate from {@link AuditRate}
   */
  public Optional<Canary> next(Address operator, Bytes32 seed, int ratePpm) {
    Set<Bytes32> his = known.getOrDefault(operator, Set.of());
    List<Canary> fresh = pool.stream().filter(c -> !his.contains(c.specHash())).toList();
    if (fresh.isEmpty() || !isDue(seed, ratePpm)) {
      return Optional.empty();
    }
    Canary chosen = fresh.get(number(seed, 1, fresh.size()));
    remember(operator, chosen.specHash());
    return Optional.of(chosen);
  }

  /**
   * Decides at random, at the given rate, whether the next job is a test.
   *
   * @param seed a secret random value, fresh for each call
   */
  public static boolean isDue(Bytes32 seed, int ratePpm) {
    return number(seed, 0, AuditRate.PPM) < ratePpm;
  }

  /** Derives a pseudo-random number less than {@code below} from the seed and {@code which}. */
  private static int number(Bytes32 seed, int which, int below) {
    return Keccak.hash(Bytes.start().utf8("assay/canary/v1").raw(seed).u8(which).toArray())
        .toUnsigned()
        .mod(BigInteger.valueOf(below))
        .intValueExact();
  }
}
