package network.assay.testchain.bench.gas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads gas figures from the contracts' Forge tests: for metered requests, and for the on-chain
 * proof of one entry of a matrix product. Each call runs as its own transaction, including calldata
 * and the 21,000 base gas. The dispute's settlement is a stub.
 */
final class ForgeGas {
  /** Maps the prefix of an output line to the name of its figure. */
  private static final Map<String, String> FIGURES =
      Map.of(
          "metered request, of 1,000 in a session",
          "metered_request_of_1000_in_a_session",
          "metered request, of 100 by one voucher",
          "metered_request_of_100_by_one_voucher",
          "demand an opening, n = 16,384",
          "dispute_demand_n16384",
          "answer and recompute, n = 16,384",
          "dispute_answer_n16384");

  private static final Pattern LINE = Pattern.compile("^ +(.*): ([0-9]{1,12})$", Pattern.MULTILINE);

  private ForgeGas() {}

  /**
   * Runs the tests and returns their figures.
   *
   * @param contracts the repository's contracts/ folder
   * @throws IllegalStateException if a test fails or an expected line is missing
   */
  static Map<String, Long> measure(Path contracts) {
    List<String> command =
        List.of("node", "script/forge.mjs", "test", "--mc", "^(RateGasTest|GemmGasTest)$", "-vv");
    try {
      Process forge =
          new ProcessBuilder(command)
              .directory(contracts.toFile())
              .redirectErrorStream(true)
              .redirectInput(ProcessBuilder.Redirect.PIPE)
              .start();
      forge.getOutputStream().close();
      String output = new String(forge.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (forge.waitFor() != 0) {
        throw new IllegalStateException(
            String.join(" ", command) + " failed in " + contracts + ":\n" + output);
      }
      return parse(output);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + String.join(" ", command), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while forge ran", e);
    }
  }

  static Map<String, Long> parse(String output) {
    Map<String, Long> found = new LinkedHashMap<>();
    Matcher lines = LINE.matcher(output);
    while (lines.find()) {
      String text = lines.group(1);
      long gas = Long.parseLong(lines.group(2));
      FIGURES.forEach((begin, name) -> {
        if (text.startsWith(begin)) {
          found.put(name, gas);
        }
      });
    }
    FIGURES.forEach((begin, name) -> {
      if (!found.containsKey(name)) {
        throw new IllegalStateException(
            "forge printed no figure that begins with \"" + begin + "\":\n" + output);
      }
    });
    return found;
  }
}
