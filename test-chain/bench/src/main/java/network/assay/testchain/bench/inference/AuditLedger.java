package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.support.AtomicWriter;
import network.assay.testchain.devnet.DevnetException;

/** The outcomes of audit trials, appended to a file so that an interrupted run can resume. */
final class AuditLedger {
  enum Verdict {
    PASSED,
    FAILED,
    INCONCLUSIVE
  }

  /** The result of one trial; {@code finding} is for people who read the file. */
  record Outcome(
      AuditTrial trial,
      int number,
      Verdict verdict,
      long tokens,
      String finding,
      double distance,
      double score) {
    Outcome(AuditTrial trial, int number, Verdict verdict, long tokens, String finding) {
      this(trial, number, verdict, tokens, finding, 0, 0);
    }
  }

  private final Path file;
  private final Map<AuditTrial, Map<Integer, Outcome>> outcomes = new EnumMap<>(AuditTrial.class);

  /** Opens or creates the file. Its first line is {@code subject}: the weights and their bands. */
  AuditLedger(Path file, String subject) throws IOException {
    this.file = file;
    String text = Files.exists(file) ? Files.readString(file) : subject + "\n";
    if (!text.startsWith(subject + "\n")) {
      throw new DevnetException(
          file
              + " is not a progress file for these weights and bands. Delete it, or name another.");
    }
    // A killed run may have left half a line.
    String whole = text.substring(0, text.lastIndexOf('\n') + 1);
    AtomicWriter.CACHE.write(file.toAbsolutePath(), whole.getBytes(StandardCharsets.UTF_8));
    whole.lines().skip(1).map(AuditLedger::parse).forEach(this::remember);
  }

  synchronized boolean has(AuditTrial trial, int number) {
    return outcomes.getOrDefault(trial, Map.of()).containsKey(number);
  }

  synchronized List<Outcome> of(AuditTrial trial) {
    return List.copyOf(outcomes.getOrDefault(trial, Map.of()).values());
  }

  synchronized void add(Outcome outcome) {
    String line =
        "%s\t%s\t%s\t%s\t%s\t%s\t%s\n"
            .formatted(
                outcome.trial(),
                outcome.number(),
                outcome.verdict(),
                outcome.tokens(),
                outcome.finding().replaceAll("\\s", " "),
                outcome.distance(),
                outcome.score());
    try {
      Files.writeString(file, line, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    remember(outcome);
  }

  private void remember(Outcome outcome) {
    outcomes
        .computeIfAbsent(outcome.trial(), _ -> new TreeMap<>())
        .putIfAbsent(outcome.number(), outcome);
  }

  private static Outcome parse(String line) {
    String[] fields = (line + "\t0\t0").split("\t", -1);
    return new Outcome(
        AuditTrial.valueOf(fields[0]),
        Integer.parseInt(fields[1]),
        Verdict.valueOf(fields[2]),
        Long.parseLong(fields[3]),
        fields[4],
        Double.parseDouble(fields[5]),
        Double.parseDouble(fields[6]));
  }
}
