package network.assay.contracts.service.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class UsageErrorsTest {
  private final StringWriter output = new StringWriter();

  @Command(name = "tool", mixinStandardHelpOptions = true)
  static class Tool {
    @Option(names = "--name")
    String name = "";

    @Command(name = "ls", description = "List things.")
    int ls(@Option(names = "--port") int port, @Option(names = "--signer") URI signer) {
      return port;
    }
  }

  private int run(String words) {
    PrintWriter writer = new PrintWriter(output, true);
    return CommandLines.of(new Tool()).setOut(writer).setErr(writer).execute(words.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          show | tool has no command "show". Its commands are: ls.
          --name x | tool needs a command. Its commands are: ls.
          ls 5 | tool ls does not take the argument "5". What it does: List things. Its own options are: --port, --signer.
          ls --porrt=secret | tool ls has no option --porrt. Did you mean --port?
          ls --since | tool ls has no option --since. Its own options are: --port, --signer.
          ls --port x | Invalid value for option '--port': 'x' is not a whole number, or is too large
          """)
  void aMistakeGetsItsMessageAndOneLineAboutHelp(String words, String message) {
    assertThat(run(words)).isEqualTo(2);
    assertThat(output.toString().lines()).hasSize(2).first().isEqualTo(message);
    assertThat(output.toString()).contains("--help'");
  }

  @Test
  void neitherAKeyNorAJavaTypeIsPrinted() {
    run("ls 0x" + "ab".repeat(32));
    run("ls --signer ^");
    assertThat(output.toString()).contains("'^' is not valid").doesNotContain("abab", "java.");
  }

  @Test
  void listMeansLsButIsNotInTheHelpAndStaysAValidValue() {
    assertThat(run("--name list list --port 7")).isEqualTo(7);
    run("--help");
    assertThat(output.toString()).contains("ls").doesNotContain("list");
  }
}
