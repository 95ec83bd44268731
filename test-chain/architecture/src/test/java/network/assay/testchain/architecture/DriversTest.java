package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every contract call that someone must send has a driver in the product, and a test. */
class DriversTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern ROW =
      Pattern.compile("\\| `(\\w+\\.\\w+)` \\|[^|]+\\| `(\\w+)` \\| `(\\w+)#(\\w+)` \\|");

  /** Where the Java client's method has another name than the contract's function. */
  private static final Map<String, String> CLIENT_NAMES =
      Map.of("jobPriceMaxOf", "jobPriceMax", "scheduleBatch", "schedule");

  private static final Map<String, MatchResult> rows = new TreeMap<>();
  private static final List<Path> sources = new ArrayList<>();

  @BeforeAll
  static void readTableAndSources() throws IOException {
    String table =
        new Markdown(ROOT.resolve("docs/design/protocol/funds.md")).section("Who sends what");
    ROW.matcher(table).results().forEach(row -> rows.put(row.group(1), row));
    for (String group : List.of("contracts", "coordinator", "oracle", "test-chain")) {
      try (Stream<Path> modules = Files.list(ROOT.resolve(group))) {
        for (Path folder :
            modules.map(module -> module.resolve("src")).filter(Files::isDirectory).toList()) {
          try (Stream<Path> files = Files.walk(folder)) {
            files.forEach(sources::add);
          }
        }
      }
    }
  }

  private static String text(String tree, String className) {
    return sources.stream()
        .filter(file ->
            file.endsWith(className + ".java")
                && ROOT.relativize(file).getName(3).toString().equals(tree))
        .map(file -> new Markdown(file).text())
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Settlement.claim",
        "FeeRouter.route",
        "OracleStake.pay",
        "StakeManager.flushSlashed",
        "OracleStake.dropUnbonded",
        "InsurancePool.buy",
        "InsurancePool.takeBack",
        "InsurancePool.pay",
        "InsurancePool.close",
        "Settlement.expireDispute",
        "DisputeCourt.settleBond",
        "Settlement.slash",
        "Settlement.slashMetered",
        "DisputeCourt.returnBond",
        "DisputeCourt.closeCase",
        "OracleStake.proveTwoReports",
        "OracleStake.proveTwoVerdicts",
        "DisputeCourt.vote",
        "DisputeCourt.challenge",
        "JobMarket.openBatch",
        "StakeManager.jobPriceMaxOf",
        "StakeManager.requestUnbonding",
        "StakeManager.withdrawUnbonded",
        "StakeManager.delegate",
        "TimelockController.scheduleBatch",
        "OracleCommittee.rotate",
        "OracleCommittee.removeKey"
      })
  void theNamedDriverMakesTheCallAndTheNamedTestExists(String call) {
    MatchResult row = Objects.requireNonNull(rows.get(call), call + " is missing from the table");
    String function = call.substring(call.indexOf('.') + 1);
    assertThat(text("main", row.group(2)))
        .as("the driver " + row.group(2))
        .containsPattern("(\\.|::)" + CLIENT_NAMES.getOrDefault(function, function) + "\\b");
    assertThat(text("test", row.group(3)))
        .as("the test " + row.group(3))
        .contains("void " + row.group(4) + "(");
  }
}
