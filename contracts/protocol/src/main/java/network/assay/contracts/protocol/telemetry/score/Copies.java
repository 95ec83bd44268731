package network.assay.contracts.protocol.telemetry.score;

import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Schedule;

/**
 * Finds the earliest occurrence of each stretch, and flags later ones. A bit filter over the
 * stretches to judge keeps the index small, however long the look-back is.
 */
final class Copies {
  private static final Comparator<Source> EARLIEST =
      Comparator.comparingLong(Source::endMs)
          .thenComparing(source -> source.owner().device())
          .thenComparing(source -> source.owner().part());
  private static final int FILTER_BITS_MAX = 28;

  private final Schedule schedule;
  private final List<CheckedSeries> subjects;

  /** The two earliest occurrences of each fingerprint. */
  private final Map<Long, List<Source>> earliest = new HashMap<>();

  private final BitSet filter = new BitSet();
  private final int filterShift;

  /**
   * Whose series it is.
   *
   * @param provider zero if unknown
   */
  record Owner(String device, String part, Address provider) {}

  private record Source(Owner owner, long endMs) {}

  Copies(Schedule schedule, List<CheckedSeries> subjects) {
    this.schedule = schedule;
    this.subjects = subjects;
    long rows = subjects.stream().mapToLong(CheckedSeries::readings).sum();
    filterShift = 64 - Math.min(FILTER_BITS_MAX, 70 - Long.numberOfLeadingZeros(rows));
    for (CheckedSeries subject : subjects) {
      for (Stretches stretches : subject.stretches()) {
        for (int i = 0; i < stretches.size(); i++) {
          if (stretches.to(i) >= subject.first()) {
            filter.set((int) (stretches.hash(i) >>> filterShift));
          }
        }
      }
    }
  }

  void remember(Owner owner, long hash, long endMs) {
    if (filter.get((int) (hash >>> filterShift))) {
      earliest.merge(hash, List.of(new Source(owner, endMs)), Copies::firstTwo);
    }
  }

  /** Judges every stretch, against about {@code sourcesMax} of each subject and the look-back. */
  void flag(int sourcesMax) {
    for (CheckedSeries subject : subjects) {
      int stride = Math.max(1, Math.ceilDiv(subject.readings(), sourcesMax));
      for (Stretches stretches : subject.stretches()) {
        for (int i = 0; i < stretches.size(); i += stride) {
          remember(subject.owner(), stretches.hash(i), subject.timeMs(stretches.to(i)));
        }
      }
    }
    for (CheckedSeries subject : subjects) {
      subject.stretches().forEach(stretches -> judge(subject, stretches));
    }
  }

  private void judge(CheckedSeries subject, Stretches stretches) {
    Field field = subject.deviceClass().fields().get(stretches.rule().field());
    int distinct = stretches.distinct();
    for (int i = 0; i < stretches.size(); i++) {
      if (stretches.to(i) < subject.first()) {
        continue;
      }
      Source own = new Source(subject.owner(), subject.timeMs(stretches.to(i)));
      for (Source source : earliest.getOrDefault(stretches.hash(i), List.of())) {
        // Of two series with the same times, neither is the original.
        if (!source.equals(own) && source.endMs() <= own.endMs()) {
          Findings.Breach breach =
              Findings.Breach.counted("copy", field, distinct, distinct - 1, describe(source));
          Findings findings = isToBlame(own, source) ? subject.findings() : subject.warnings();
          findings.flag(stretches.from(i), stretches.to(i), breach);
        }
      }
    }
  }

  private static List<Source> firstTwo(List<Source> some, List<Source> more) {
    return Stream.concat(some.stream(), more.stream())
        .distinct()
        .sorted(EARLIEST)
        .limit(2)
        .toList();
  }

  /**
   * Another provider's batch counts as the original only if its deadline had passed when this slot
   * began. Otherwise a cheat could read a neighbour's batch and file it under an earlier time.
   */
  private boolean isToBlame(Source copy, Source original) {
    long deadlineS = schedule.deadlineS(schedule.slotAt(original.endMs() / 1000));
    return copy.owner().provider().equals(original.owner().provider())
        || deadlineS * 1000 <= copy.endMs();
  }

  private static String describe(Source source) {
    Owner owner = source.owner();
    String name = owner.part().isEmpty() ? owner.device() : owner.device() + "/" + owner.part();
    return "those of " + name + " up to " + Instant.ofEpochMilli(source.endMs());
  }
}
