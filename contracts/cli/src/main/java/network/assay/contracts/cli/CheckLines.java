package network.assay.contracts.cli;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.CheckResult;

/** Formats check results as lines of text or as JSON. */
final class CheckLines {
  private CheckLines() {}

  static void print(PrintWriter out, List<CheckResult> results) {
    for (CheckResult result : results) {
      out.println(line(result));
    }
  }

  private static String line(CheckResult result) {
    return switch (result) {
      case CheckResult.Accepted ok -> "  ok    " + ok.check() + ": " + ok.got();
      case CheckResult.Noted note -> "  note  " + note.check() + ": " + note.note();
      case CheckResult.Rejected no ->
          "  BAD   " + no.check() + ": got " + no.got() + ", expected " + no.want();
      case CheckResult.Inconclusive unknown ->
          "  ????  " + unknown.check() + ": " + unknown.missing();
    };
  }

  static List<Map<String, String>> json(List<CheckResult> results) {
    return results.stream().map(CheckLines::members).toList();
  }

  private static Map<String, String> members(CheckResult result) {
    Map<String, String> out = new LinkedHashMap<>();
    out.put("check", result.check());
    switch (result) {
      case CheckResult.Accepted ok -> {
        out.put("result", "accepted");
        out.put("got", ok.got());
      }
      case CheckResult.Noted note -> {
        out.put("result", "noted");
        out.put("note", note.note());
      }
      case CheckResult.Rejected no -> {
        out.put("result", "rejected");
        out.put("got", no.got());
        out.put("want", no.want());
      }
      case CheckResult.Inconclusive unknown -> {
        out.put("result", "inconclusive");
        out.put("missing", unknown.missing());
      }
    }
    return out;
  }

  /** Prints the results that did not pass, followed by the number that passed. */
  static void printSummary(PrintWriter out, List<CheckResult> results) {
    print(
        out, results.stream().filter(result -> !(result instanceof CheckResult.Accepted)).toList());
    long passed = results.stream().filter(CheckResult.Accepted.class::isInstance).count();
    out.printf(
        "%d of %d checks passed; assay doctor --verbose lists them.%n", passed, results.size());
  }

  static String verdict(List<CheckResult> results) {
    long problems = results.stream().filter(CheckResult::isBad).count();
    if (problems > 0) {
      return problems == 1 ? "1 problem found." : problems + " problems found.";
    }
    return results.stream().anyMatch(CheckResult.Noted.class::isInstance)
        ? "No check failed, but read the notes above."
        : "No check failed.";
  }
}
