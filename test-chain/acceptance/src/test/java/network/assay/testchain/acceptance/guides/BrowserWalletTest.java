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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A browser wallet without ETH joins, buys and leaves. The steps are in {@code
 * web/story/account.mjs}.
 */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
class BrowserWalletTest {
  private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
  private static final Path SCREENSHOTS = Path.of("target/account-story").toAbsolutePath();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void itJoinsBuysAndLeavesFromAnotherProfile() throws Exception {
    assumeTrue(Files.isExecutable(CHROMIUM), "There is no browser. Install the package chromium.");
    Optional<String> unfit = Sandboxes.rentalsUnfit();
    assumeFalse(unfit.isPresent(), "SKIPPED: " + unfit);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    try (Terminal user = new Terminal(folder.resolve("user"), Launcher.write(folder))) {
      user.run("'%s' images/busybox".formatted(AssayHome.find().resolve("docs/examples/image.sh")));
      String hint = user.run("./assay devnet up --folder ../net --images images");
      try {
        assumeFalse(hint.contains("No open-weight model"), "SKIPPED: no model hub or llama.cpp");
        user.run(find("(export .*)", hint));
        user.run("export ASSAY_KEY_FILE=wallet.key");
        user.run("./assay wallet new");

        browse(user, "join");
        user.run("./assay rent --max-price 0.50/h --time 1h");
        assertPageAgreesWithCommand(user);
        browse(user, "leave");
        assertThat(user.json("wallet balance").required("holdings")).isEmpty();
        browse(user, "stake");
      } finally {
        user.run("./assay devnet down --folder ../net");
      }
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
