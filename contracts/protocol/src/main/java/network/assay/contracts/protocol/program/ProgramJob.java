package network.assay.contracts.protocol.program;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;

/**
 * The units that a job buys. A specification holds them as environment variables.
 *
 * @param chained whether each unit starts from the one before it
 * @param fee the text of an {@link OracleFees}
 */
public record ProgramJob(Bytes32 program, boolean chained, int first, int count, String fee) {
  public static final int UNITS_MAX = ContainerEvidence.FILES_MAX;

  /** The input with the unit before this one. */
  public static final String PREVIOUS = "previous";

  /** The input with the provider's unit, in a re-run. */
  public static final String CLAIMED = "claimed";

  /** The folder of the base model's files. */
  public static final String MODEL = "model/";

  /** The folder of the consumer's files. */
  public static final String DATA = "data/";

  public ProgramJob {
    if (first < 0 || count < 1 || count > UNITS_MAX || first > 1_000_000 - count) {
      throw new ProtocolException(
          "INVALID_SPEC",
          "1 to " + UNITS_MAX + " units, numbered below a million",
          count + " from " + first);
    }
  }

  /** Throws {@link ProtocolException} if a variable is malformed. */
  public static ProgramJob of(JobSpec spec) {
    Map<String, String> env = spec.container().orElseThrow().env();
    try {
      return new ProgramJob(
          spec.readiness(),
          "chain".equals(env.get("ASSAY_MODE")),
          Integer.parseInt(env.getOrDefault("ASSAY_FIRST", "")),
          Integer.parseInt(env.getOrDefault("ASSAY_COUNT", "")),
          env.getOrDefault("ASSAY_FEE", ""));
    } catch (NumberFormatException _) {
      throw new ProtocolException(
          "INVALID_SPEC", "numbers in ASSAY_FIRST and ASSAY_COUNT", "something else");
    }
  }

  SortedMap<String, String> variables() {
    return new TreeMap<>(
        Map.of(
            ContainerJob.PROGRAM,
            program.hex(),
            "ASSAY_MODE",
            chained ? "chain" : "shards",
            "ASSAY_FIRST",
            Integer.toString(first),
            "ASSAY_COUNT",
            Integer.toString(count),
            "ASSAY_FEE",
            fee));
  }

  public ProgramJob withFee(String text) {
    return new ProgramJob(program, chained, first, count, text);
  }

  /** Parses the consumer's input, which must not take the place of a file that a re-run adds. */
  public FilePackage.Input inputs(byte[] input) {
    FilePackage.Input files = FilePackage.readInput(input);
    List<String> others =
        Stream.concat(files.files().keySet().stream(), files.stored().keySet().stream())
            .filter(path -> !path.startsWith(DATA))
            .toList();
    if (!others.equals(chained && first > 0 ? List.of(PREVIOUS) : List.of())
        || files.count() > FilePackage.FILES_MAX_EXTENDED - 2) {
      throw new ProtocolException(
          "INVALID_SPEC",
          "up to 998 files: those below data/, and \"previous\" if a chain is continued",
          others.stream().limit(3).toList());
    }
    return files;
  }

  public IntStream units() {
    return IntStream.range(first, first + count);
  }

  /** The units that the consumer gets. */
  public IntStream results() {
    return IntStream.range(chained ? first + count - 1 : first, first + count);
  }

  /** The unit that a seed samples. */
  public int drawn(WorkCommit commit, Bytes32 seed) {
    return first + Draw.first(seed, commit.jobId(), commit.workRoot(), count);
  }

  /** The figures of a progress line such as {@code unit=3 loss=1.25}. Any other line has none. */
  public static Map<String, Double> figures(String line) {
    return line.matches("unit=\\d{1,6}( [a-z]{1,16}=\\d{1,9}(\\.\\d{1,9})?){0,8}")
        ? Stream.of(line.split(" "))
            .map(pair -> pair.split("="))
            .collect(
                Collectors.toMap(
                    pair -> pair[0],
                    pair -> Double.valueOf(pair[1]),
                    (earlier, _) -> earlier,
                    LinkedHashMap::new))
        : Map.of();
  }

  /** A unit's path below {@code /assay/out}. */
  public static String path(int unit) {
    return String.format(Locale.ROOT, "units/%06d", unit);
  }
}
