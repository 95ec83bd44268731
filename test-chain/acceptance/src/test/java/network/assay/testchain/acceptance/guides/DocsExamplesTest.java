package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.devnet.AssayHome;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A reader starts {@code assay devnet up}, and pastes every example of the docs into a shell. */
class DocsExamplesTest {
  /** Their readers run services or a cluster, and so do their own tests. */
  private static final Pattern OPERATOR_PAGES =
      Pattern.compile(
          "docs/((buy|provide)/(README|handbook)|operate/(install|kubernetes|maintenance|oracle"
              + "|coordinator|protocol-team|testnet|first-year|independent|upgrade-contracts))\\.md");

  private static final Pattern NEEDS_NO_DEVNET =
      Pattern.compile("\\./assay (demo|test|package|devnet up)\\b");
  private static final Pattern NEEDS_MODELS = Pattern.compile("\\./assay (proxy|models add)");
  private static final Pattern ORDER = Pattern.compile("(?m)^order (0x[0-9a-f]{64})");
  private static final Set<String> VARIABLES =
      Set.of("COORDINATOR", "DEPLOYMENT", "KEY_FILE", "RPC", "IMAGE", "NETWORK");
  private static final int PROXY_PORT = 8484;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void commandsAreFoundInBothKindsOfBlock() {
    String page =
        """
        Text.

            ./assay run --text README.md \\
                --max-price 1    # or FILE
            ./assay job get ORDER

        ```sh
        curl -d '{
        }'

        # Needs the team's key.
        a |
          b
        ```

            {"not": "a command"}
        """;
    List<Example> examples = Example.parse("page", page);
    assertThat(examples)
        .map(example -> example.isComplete() + " " + example)
        .containsExactly(
            "true page: curl -d '{ }'",
            "false page: a | b",
            "true page: ./assay run --text README.md --max-price 1 # or FILE",
            "false page: ./assay job get ORDER");
  }

  @Test
  void examplesNameOnlyWhatADevnetAndACheckoutHave() throws IOException {
    List<Example> examples = examples();
    assertThat(examples).hasSizeGreaterThan(30).allSatisfy(DocsExamplesTest::assertLocal);
  }

  private static void assertLocal(Example example) {
    String hint = example + " needs a placeholder or a \"# Needs\" comment";
    String command = example.command().replaceAll(" #.*", "");
    assertThat(command).as(hint).doesNotContainPattern("://(?!127\\.0\\.0\\.1)|image[ =][^\"]");
    assertThat(all("\\$ASSAY_(\\w+)", command)).as(hint).isSubsetOf(VARIABLES);
    assertThat(all("(docs/[\\w./-]+)", command))
        .allSatisfy(file -> assertThat(AssayHome.find().resolve(file)).as(hint).exists());
  }

  @TestFactory
  @Tag("integration")
  @Tag("deep")
  Stream<DynamicTest> everyExampleRunsUnchanged() throws Exception {
    List<Example> examples = examples();
    examples.forEach(DocsExamplesTest::assertLocal);
    Terminal reader = checkout();
    String hint = reader.run(first("docs/buy/containers.md", "docs/examples/image.sh"));
    reader.run(all("(?m)^ +(export .*)", hint).getFirst());
    boolean lacksModels = hint.contains("No open-weight model");
    return examples.stream()
        .map(example ->
            dynamicTest(
                example.toString(),
                () -> {
                  assumeFalse(
                      lacksModels && NEEDS_MODELS.matcher(example.command()).find(),
                      "SKIPPED: the model hub or llama.cpp is not available");
                  run(reader, example.command());
                }))
        .onClose(() -> stop(reader));
  }

  /** A shell in a folder with the checkout's docs, and with a devnet folder of its own. */
  private Terminal checkout() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    ContainerHome probe = ContainerHome.open(folder.resolve("probe"), List.of(), 1, 1);
    Optional<String> unfit = Sandboxes.byName("auto", probe).unfit();
    Sandboxes.removeTraces(probe);
    assumeFalse(unfit.isPresent(), () -> "SKIPPED: " + unfit.orElse(""));
    Terminal reader = new Terminal(folder.resolve("reader"), Launcher.write(folder));
    Files.copy(AssayHome.find().resolve("README.md"), reader.file("README.md"));
    Files.createSymbolicLink(reader.file("docs"), AssayHome.find().resolve("docs"));
    return reader
        .set("JAVA_TOOL_OPTIONS", "-Dassay.state=" + folder)
        .set("PROVIDER", KeyFiles.random().address());
  }

  private static void run(Terminal reader, String command) throws Exception {
    if (!command.startsWith("./assay proxy")) {
      ORDER.matcher(reader.run(command)).results().forEach(it -> reader.set("ORDER", it.group(1)));
      return;
    }
    // Fails if another program has the port, which would then get the request.
    new ServerSocket(PROXY_PORT, 1, InetAddress.getLoopbackAddress()).close();
    try {
      reader.start(command, PROXY_PORT + "/v1");
      assertThat(reader.run(first("docs/buy/README.md", "curl"))).contains("\"choices\"");
    } finally {
      reader.close();
    }
  }

  private static void stop(Terminal reader) {
    try (reader) {
      reader.run("./assay devnet down");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("The development network did not stop.", e);
    }
  }

  private static List<Example> examples() throws IOException {
    Path root = AssayHome.find();
    List<Example> examples = new ArrayList<>(Example.of("README.md"));
    try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
      for (String page : files.map(file -> root.relativize(file).toString()).sorted().toList()) {
        if (page.endsWith(".md")
            && !page.contains("/node_modules/")
            && !OPERATOR_PAGES.matcher(page).matches()) {
          examples.addAll(Example.of(page));
        }
      }
    }
    examples.removeIf(it -> !it.isComplete() || NEEDS_NO_DEVNET.matcher(it.command()).find());
    return examples;
  }

  private static String first(String page, String start) throws IOException {
    return Example.of(page).stream()
        .map(Example::command)
        .filter(command -> command.startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
