package network.assay.oracle.report;

import java.util.Random;

/**
 * What one schedule is made of. All of it, and every later throw of the dice, follows from the
 * seed: so the seed alone brings a schedule back.
 *
 * @param chainJump chain time leaps over a report's validity once, as a development chain's may
 * @param loneDeciders COMMITs of a round reach one node only, and who decides alone falls silent:
 *     the others go on to higher rounds with nothing but their locks to keep them from deciding
 *     something else
 * @param olderCopy an older copy of some node's disk is put back once
 * @param removed members whose keys the chain removes on the way: liars first, who were found out,
 *     then honest ones, who resigned
 */
record Plan(
    long seed,
    int n,
    int liars,
    int jobs,
    long stableAtMs,
    boolean chainJump,
    boolean loneDeciders,
    boolean olderCopy,
    int removed) {

  /** Of 1,000 schedules some 4 have 31 members, 26 have 13, 170 have 7 and the others 4. */
  static Plan of(long seed) {
    Random random = new Random(seed);
    int size = random.nextInt(1_000);
    if (size < 30) {
      return of(seed, size < 4 ? 31 : 13, random, 1, 4_000);
    }
    return of(seed, size < 200 ? 7 : 4, random, 4, 12_000);
  }

  /** As {@link #of(long)}, of a committee of n. */
  static Plan of(long seed, int n) {
    return of(seed, n, new Random(seed), n > 7 ? 1 : 4, n > 7 ? 4_000 : 12_000);
  }

  private static Plan of(long seed, int n, Random random, int jobsMax, int troubleMsMax) {
    int f = (n - 1) / 3;
    return new Plan(
        seed,
        n,
        random.nextInt(3) == 0 ? random.nextInt(f + 1) : f,
        1 + random.nextInt(jobsMax),
        3_000 + random.nextInt(troubleMsMax),
        random.nextInt(4) == 0,
        random.nextInt(2) == 0,
        random.nextInt(5) == 0,
        random.nextInt(3) == 0 ? 1 + random.nextInt(f) : 0);
  }

  Plan withOlderCopy() {
    return new Plan(seed, n, liars, jobs, stableAtMs, chainJump, loneDeciders, true, removed);
  }

  /** How liars lie. One that tries everything also helps, by chance; the others never do. */
  enum Lies {
    ALL,
    /** Two commitments for one observation, and no part in anything else. */
    TWO_COMMITMENTS,
    /** Each kind of message to some members always, and to the others never. */
    FAVOURITES
  }

  /** Each of the sparing ways has an eighth of the schedules. */
  Lies lies() {
    return switch ((int) seed & 7) {
      case 1 -> Lies.TWO_COMMITMENTS;
      case 3 -> Lies.FAVOURITES;
      default -> Lies.ALL;
    };
  }

  /** Members that do not do their part: a restored one sits out the heights of its older life. */
  int away() {
    return Math.max(liars, removed) + (olderCopy ? 1 : 0);
  }
}
