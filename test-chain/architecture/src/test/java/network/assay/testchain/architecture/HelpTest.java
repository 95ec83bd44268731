package network.assay.testchain.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.service.cli.CommandLines;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;

/** The layout of the launcher's help, and of every command's. */
class HelpTest {
  private static final String COMMON_HEADING = "Common options:";
  private static final String OPTION_ROW = "(?m)^  (?:-\\w, | {4})(--[^=,\\s]+)";

  private static Map<String, CommandLine> commands;

  /** A heading and the top-level commands under it. */
  private record Role(String heading, Set<String> commands) {}

  @BeforeAll
  static void loadCommands() throws IOException, ReflectiveOperationException {
    commands = new Commands(Modules.ROOT).javaCommands();
  }

  @Test
  void theLauncherGroupsItsCommandsAsTheReferenceDoes() throws Exception {
    Process launcher =
        new ProcessBuilder(Modules.ROOT.resolve("assay").toString(), "--help").start();
    String help = new String(launcher.getInputStream().readAllBytes(), UTF_8);
    String reference = Files.readString(Modules.ROOT.resolve("docs/reference/commands.md"));

    assertThat(launcher.waitFor()).isZero();
    assertThat(roles(help.replace(":\n", "\n"), "\n\n", "(?m)^  \\./assay ([a-z]+)"))
        .isNotEmpty()
        .isEqualTo(roles(reference, "\n## ", "(?m)^\\| `assay ([a-z]+)"));
  }

  @Test
  void everyProgramUsesTheSharedLayout() {
    List<JavaClass> creators =
        Modules.classesByModule().values().stream()
            .flatMap(Set::stream)
            .filter(HelpTest::createsACommandLine)
            .toList();

    assertThat(creators)
        .extracting(JavaClass::getName)
        .containsExactly(CommandLines.class.getName());
  }

  @Test
  void everyCommandListsEachOptionOnceAndTheHelpOptionAsCommon() {
    assertThat(commands)
        .isNotEmpty()
        .allSatisfy((name, command) -> {
          List<String> visible =
              command.getCommandSpec().options().stream()
                  .filter(option -> !option.hidden())
                  .map(OptionSpec::longestName)
                  .toList();
          assertThat(Markdown.matches(OPTION_ROW, help(name))).as(name).hasSameSizeAs(visible);
          assertThat(commonOptions(name)).as(name).contains("--help");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "assay rent, --volume, --coordinator",
    "assay serve, --port, --coordinator",
    "assay run, --image, --key",
    "assay finetune, --epochs, --rpc",
    "assay wallet faucet, --eth, --deployment",
    "assay governance execute, --safe, --network",
    "assay oracle init, --address, --json",
    "assay coordinator init, --url, --json",
    "assay agent init, --model, --json",
    "assay device init, --stake, --dir",
    "assay devnet up, --programs, --json",
    "assay bench economics, --sessions, --json"
  })
  void ownOptionsComeBeforeCommonOnes(String command, String own, String common) {
    String help = help(command);

    assertThat(Markdown.matches(OPTION_ROW, help)).containsSubsequence(own, common);
    assertThat(commonOptions(command)).contains(common).doesNotContain(own);
  }

  @ParameterizedTest
  @CsvSource({
    "assay wallet, new faucet balance withdraw",
    "assay job, quote submit get result doubt",
    "assay agent, init check enroll up demand",
    "assay oracle, init check up status bond",
    "assay rent, list ssh logs stop extend"
  })
  void aGroupListsItsFirstStepsFirst(String command, String steps) {
    String list = help(command).substring(help(command).indexOf("Commands:"));

    assertThat(Markdown.matches("(?m)^  ([a-z-]+)  ", list)).containsSubsequence(steps.split(" "));
  }

  @ParameterizedTest
  @CsvSource({"assay rent", "assay serve", "assay run", "assay job submit"})
  void aLongListOfOptionsHasHeadings(String command) {
    assertThat(help(command))
        .containsSubsequence(
            "\nContainer:\n", "--image", "\nHardware and providers:\n", "--gpus", COMMON_HEADING);
  }

  @Test
  void everyCommandWithMoreThanSixteenOwnOptionsHasHeadings() {
    assertThat(commands.keySet())
        .allSatisfy(name -> {
          String own = help(name).substring(0, help(name).indexOf(COMMON_HEADING));
          if (Markdown.matches(OPTION_ROW, own).size() > 16) {
            assertThat(own).as(name).containsPattern("(?m)^[A-Z][A-Za-z ]+:\\n +-");
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    "assay job withdraw, assay wallet recover",
    "assay stake withdraw, assay wallet withdraw",
    "assay agent qualify, assay agent check",
    "assay agent trial, assay agent check",
    "assay agent try, assay agent check"
  })
  void aCommandThatOverlapsAnotherNamesTheOneToUse(String command, String preferred) {
    assertThat(help(command).replaceAll("\\s+", " ")).contains(preferred);
  }

  @Test
  void aLearningRateIsDescribedAsOne() {
    assertThat(help("assay job train")).containsPattern("--learning-rate\\S*\\s+Learning rate");
  }

  private static String help(String command) {
    return commands.get(command).getUsageMessage(Ansi.OFF);
  }

  private static List<String> commonOptions(String command) {
    String help = help(command);
    assertThat(help).as(command).containsOnlyOnce(COMMON_HEADING);
    return Markdown.matches(OPTION_ROW, help.substring(help.indexOf(COMMON_HEADING)));
  }

  private static boolean createsACommandLine(JavaClass type) {
    return type.getConstructorCallsFromSelf().stream()
        .anyMatch(call -> call.getTargetOwner().isEquivalentTo(CommandLine.class));
  }

  /** The sections that name a command. The first line of a section is its heading. */
  private static List<Role> roles(String text, String separator, String commandPattern) {
    return Arrays.stream(text.split(separator))
        .map(section ->
            new Role(
                section.lines().findFirst().orElseThrow(),
                Set.copyOf(Markdown.matches(commandPattern, section))))
        .filter(role -> !role.commands().isEmpty())
        .toList();
  }

  /** Messages name commands in prose, so this reads only as far as a command's words go. */
  @Test
  void messagesNameOnlyCommandsAndOptionsThatExist() throws Exception {
    String command = "(?:[Rr]un|[Uu]se|with|See):? '?(?:\\./)?assay ([a-z][a-z -]*[a-z])";
    List<String> named = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Modules.ROOT)) {
      for (Path file :
          files.filter(it -> it.toString().matches(".*/src/main/java/.*\\.java")).toList()) {
        named.addAll(Markdown.matches(command, Files.readString(file)));
      }
    }
    assertThat(named)
        .hasSizeGreaterThan(50)
        .flatMap(new Commands(Modules.ROOT)::problems)
        .isEmpty();
  }
}
