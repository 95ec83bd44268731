package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.contracts.service.Json;
import network.assay.testchain.devnet.AssayHome;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * New consumers on one development network. The browser's part is {@code web/story/account.mjs}. It
 * runs last, because it moves the chain's time.
 */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NewConsumersTest {
  private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
  private static final Path SCREENSHOTS = Path.of("target/account-story").toAbsolutePath();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static Path launcher;
  private static Terminal team;
  private static String exports;

  @BeforeAll
  static void startNetwork() throws Exception {
    Optional<String> unfit = Sandboxes.rentalsUnfit();
    assumeFalse(unfit.isPresent(), "SKIPPED: " + unfit);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    launcher = Launcher.write(folder);
    team = new Terminal(folder.resolve("team"), launcher);
    team.run("'%s' images/busybox".formatted(AssayHome.find().resolve("docs/examples/image.sh")));
    String hint = team.run("./assay devnet up --folder ../net --images images");
    assumeFalse(hint.contains("No open-weight model"), "SKIPPED: no model hub or llama.cpp");
    exports = find("(export .*)", hint);
  }

  @AfterAll
  static void stopNetwork() throws Exception {
    if (team != null) {
      try (Terminal last = team) {
        last.run("./assay devnet down --folder ../net");
      }
    }
  }

  @Test
  @Order(1)
  void mistakesOnTheCommandLineNameTheirCauseAndRemedy() throws Exception {
    try (Terminal user = new Terminal(folder.resolve("shell"), launcher)) {
      user.run(exports);
      new Mistakes(user).checkAll();
    }
  }

  @Test
  @Order(2)
  void aBrowserWalletJoinsBuysAndLeavesFromAnotherProfile() throws Exception {
    assumeTrue(Files.isExecutable(CHROMIUM), "There is no browser. Install the package chromium.");
    try (Terminal user = new Terminal(folder.resolve("browser"), launcher)) {
      user.run(exports);
      user.run("export ASSAY_KEY_FILE=wallet.key");
      user.run("./assay wallet new");

      browse(user, "join");
      user.run("./assay rent --max-price 0.50/h --time 1h");
      assertPageAgreesWithCommand(user);
      browse(user, "leave");
      assertThat(user.json("wallet balance").required("holdings")).isEmpty();
      browse(user, "stake");
    }
  }

  private static void browse(Terminal user, String part) throws Exception {
    user.runLong(
        "node '%s' %s $ASSAY_COORDINATOR $ASSAY_RPC wallet.key %s '%s'"
            .formatted(
                AssayHome.find().resolve("coordinator/app/web/story/account.mjs"),
                part,
                CHROMIUM,
                SCREENSHOTS),
        Duration.ofMinutes(15));
  }

  /** A provider can claim its pay between the two reads. */
  private static void assertPageAgreesWithCommand(Terminal user) {
    Terminal.polling("equal balances")
        .untilAsserted(() -> {
          JsonNode command = user.json("wallet balance");
          JsonNode page =
              Json.mapper()
                  .readTree(
                      user.run(
                          "curl -sSf --noproxy '*' $ASSAY_COORDINATOR/v1/accounts/%s/balance"
                              .formatted(command.path("address").asString())));
          assertThat(page.required("total")).isEqualTo(command.required("total"));
          assertThat(page.required("holdings").findValues("amount"))
              .hasSizeGreaterThan(2)
              .isEqualTo(command.required("holdings").findValues("amount"));
        });
  }
}
