package network.assay.testchain.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/buy/questions.md in Hardhat, as a team installs it. */
@Tag("integration")
@Tag("deep")
class AnswerKitTest {
  /** The oldest compiler that the kit claims to support. */
  private static final String SOLC = "0.8.20";

  /** Hardhat would download its compiler, and tests reach only the package registries. */
  private static final String CONFIG =
      """
      import config from "./hardhat.config.js";
      const path = `${import.meta.dirname}/node_modules/solc/soljson.js`;
      export default { ...config, solidity: { ...config.solidity, version: "%s", path } };
      """
          .formatted(SOLC);

  @TempDir Path folder;

  @Test
  @Timeout(1_800)
  void theExamplePassesWithTheOldestCompiler() throws Exception {
    TestChain.Kind.HARDHAT.unavailable().ifPresent(Assumptions::abort);
    Path home = AssayHome.find().toAbsolutePath();
    run("cp", "-R", home.resolve("docs/examples/questions") + "/.", ".");
    Files.writeString(folder.resolve("npm-solc.config.js"), CONFIG);
    String kit = home.resolve("contracts/src/answer/kit").toString();
    run("npm", "install", "--ignore-scripts", "--no-audit", kit, "solc@" + SOLC);

    String output = run("node_modules/.bin/hardhat", "--config", "npm-solc.config.js", "test");

    assertThat(output).contains("with solc " + SOLC, "6 passing (3 solidity, 3 nodejs)");
  }

  private String run(String... words) throws IOException, InterruptedException {
    Path log = folder.resolve("command.log");
    ProcessBuilder command =
        HardhatInstallation.get()
            .command(List.of(words))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command.environment().put("NO_COLOR", "1");
    Process process = command.start();
    try {
      boolean succeeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
      String output = Files.readString(log);
      assertThat(succeeded).as("%s%n%s", List.of(words), output).isTrue();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
