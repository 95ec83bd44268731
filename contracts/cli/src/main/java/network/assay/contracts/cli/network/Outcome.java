package network.assay.contracts.cli.network;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How far a change has come that takes several runs of its command.
 *
 * @param status {@code written} for a Safe, {@code waiting} or {@code done}
 * @param readyAtS the chain time from which the next run has work; 0 unless it is waiting
 * @param next what each side does now
 * @param file the batch that the Safe must execute first
 */
record Outcome(String status, long readyAtS, String next, Optional<String> file) {
  /** Something that only a later run can finish. */
  record Wait(long untilS, String what) {}

  static Outcome done(String text) {
    return new Outcome("done", 0, text, Optional.empty());
  }

  static Outcome waiting(long readyAtS, String text) {
    return new Outcome("waiting", readyAtS, text, Optional.empty());
  }

  /** Lists what is left, in the order of its dates. */
  static Outcome of(List<Wait> waits, String state) {
    if (waits.isEmpty()) {
      return done(state + "\nNothing is left to do.");
    }
    List<Wait> sorted = waits.stream().sorted(Comparator.comparingLong(Wait::untilS)).toList();
    String dates =
        sorted.stream()
            .map(each -> "\n  " + Instant.ofEpochSecond(each.untilS()) + "  " + each.what())
            .distinct()
            .collect(Collectors.joining());
    return waiting(sorted.getFirst().untilS(), state + "\nRun this command again from:" + dates);
  }

  static Outcome written(Path batch) {
    return new Outcome(
        "written",
        0,
        "Wrote %s. Execute it in the Safe's Transaction Builder, and then run this command again."
            .formatted(batch),
        Optional.of(batch.toString()));
  }
}
