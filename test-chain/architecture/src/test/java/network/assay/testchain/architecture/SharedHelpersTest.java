package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Searches the main sources for copies of the helpers in contracts/support. A file that is listed
 * here uses the same idiom for another purpose.
 */
class SharedHelpersTest {
  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    for (String module : Modules.withMainCode()) {
      Path folder = Modules.ROOT.resolve(module).resolve("src/main/java");
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.filter(Files::isRegularFile).toList()) {
            SOURCES.put(file, Files.readString(file));
          }
        }
      }
    }
  }

  @Test
  void filesAreWrittenAtomicallyByAtomicWriter() {
    assertThat(filesWith("Files.move(", ".renameTo("))
        .containsExactlyInAnyOrder(
            "AtomicWriter",
            // These move folders.
            "BesuDownload",
            "BubblewrapEngine",
            "PostgresServer",
            // These move finished files to another place.
            "PodSupervisor",
            "ProgramMarket",
            "ReferenceServer",
            "RunMounts",
            "WordCheckpoint");
  }

  @Test
  void dollarsAreParsedByDollarText() {
    assertThat(filesMatching("movePointRight\\((6|[\\w.]*(?<!ETH_)DECIMALS)\\)"))
        .containsExactlyInAnyOrder(
            "DollarText",
            // OpenRouter's JSON prices have up to 18 decimals, and are rounded down.
            "ProviderLimits");
    assertThat(filesWith("\"^\\\\$", "replace(\"$\", \"\")")).isEmpty();
  }

  @Test
  void durationsAreParsedByDurationText() {
    assertThat(filesWith("Duration.parse(", "\"h\"", "'h'", "[smh", "|h|", "|h)", ")h)"))
        .containsExactlyInAnyOrder(
            "DurationText",
            // Its "h" is GPT-2's name for the layers.
            "Pruning");
  }

  @Test
  void textIsMadePrintableByPrintableText() {
    assertThat(filesWith("isISOControl", "p{C}", "p{Cc}", "p{Cntrl}"))
        .containsExactlyInAnyOrder(
            "PrintableText",
            // Their text is part of signed attestation results, so it must not change.
            "AttestException",
            "Claim",
            "Finding",
            // These validate input.
            "Caddyfile",
            "ComposeSources",
            "ContainerJob",
            "ContainerSetup",
            "DeviceOffer",
            "FileNames",
            "GuidedChoice",
            // This shows the code of every invisible character that a model reads.
            "QuestionView",
            // This makes a file name.
            "Uploads");
  }

  @Test
  void addressesAreClassifiedByPublicAddresses() {
    assertThat(filesMatching("class PublicAddresses|is(Site|Link)LocalAddress|\\b169\\D+254\\b"))
        .containsExactlyInAnyOrder(
            "PublicAddresses",
            // It refuses link-local addresses even for a registry that may be private.
            "Registry");
  }

  @Test
  void endpointsAreSplitByEndpointList() {
    assertThat(filesMatching("\"(\\$\\{(env:)?)?ASSAY_RPC[\"}]"))
        .containsExactlyInAnyOrder(
            "RpcOption",
            // It removes the variable for the commands that it starts.
            "TeamFolder");
    assertThat(filesWith("(?:[&,#]|$)")).containsExactly("EndpointList");
  }

  private static List<String> filesWith(String... idioms) {
    return files(source -> Stream.of(idioms).anyMatch(source::contains));
  }

  private static List<String> filesMatching(String regex) {
    return files(Pattern.compile(regex).asPredicate());
  }

  private static List<String> files(Predicate<String> wanted) {
    return SOURCES.entrySet().stream()
        .filter(source -> wanted.test(source.getValue()))
        .map(source -> source.getKey().getFileName().toString().replace(".java", ""))
        .toList();
  }
}
