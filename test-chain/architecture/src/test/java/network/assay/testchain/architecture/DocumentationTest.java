package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.app.AgentSettings;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.CoordinatorConfig;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the manual against the code: its commands, its configuration keys and its links. */
class DocumentationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String FIRST_CELL = "(?m)^\\| `([^`]+)` \\|";

  private static final List<String> GUIDES =
      List.of(
          "README",
          "docs/buy/README",
          "docs/provide/README",
          "docs/buy/handbook",
          "docs/provide/handbook",
          "docs/operate/testnet",
          "docs/operate/first-year",
          "docs/operate/independent",
          "docs/devices/README",
          "docs/operate/oracle",
          "docs/operate/coordinator",
          "docs/operate/protocol-team",
          "docs/operate/upgrade-contracts",
          "docs/reference/older-releases",
          "docs/reference/configuration");
  private static Commands commands;

  @BeforeAll
  static void loadCommands() throws IOException, ReflectiveOperationException {
    commands = new Commands(ROOT);
  }

  @Test
  void theCommandReferenceListsExactlyTheCommands() {
    List<String> rows = Markdown.matches(FIRST_CELL, page("docs/reference/commands.md").text());

    assertThat(rows)
        .map(row -> row.replaceAll(" [A-Z]\\S*", ""))
        .containsExactlyInAnyOrderElementsOf(commands.names());
  }

  @Test
  void theConfigurationReferenceListsExactlyTheAgentsKeys() {
    assertThat(documentedKeys("agent.json"))
        .containsExactlyInAnyOrderElementsOf(keys("", AgentSettings.class));
  }

  @Test
  void theConfigurationReferenceListsExactlyTheCoordinatorsKeys() {
    assertThat(documentedKeys("coordinator.json"))
        .containsExactlyInAnyOrderElementsOf(keys("", CoordinatorConfig.class));
  }

  @Test
  void examplesUseExistingCommandsAndOptions() throws IOException {
    for (String name : GUIDES) {
      Markdown page = page(name + ".md");
      List<String> examples =
          Markdown.matches("\\./assay +([^`#|;&>)\\n]+)", page.text().replace("\\\n", " "));
      assertThat(examples).as("examples in %s", page.file()).isNotEmpty();
      assertThat(examples).as("%s", page.file()).flatMap(commands::problems).isEmpty();
    }
  }

  @Test
  void noRelativeLinkIsBroken() throws IOException {
    List<Markdown> pages = Markdown.below(ROOT);

    assertThat(pages).contains(page("README.md"), page("docs/buy/README.md"));
    assertThat(pages).flatMap(Markdown::brokenLinks).isEmpty();
  }

  @Test
  void theIndexLeadsToEveryPageAndFewLieBesideIt() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<Path> pages = Markdown.below(docs).stream().map(it -> docs.relativize(it.file())).toList();
    assertThat(pages).filteredOn(it -> it.getNameCount() == 1).hasSizeLessThanOrEqualTo(3);
    String index = page("docs/README.md").text();
    assertThat(pages)
        .filteredOn(it -> it.getNameCount() == 2)
        .allMatch(it -> index.contains("](" + it), "is linked from docs/README.md");
  }

  private static Markdown page(String path) {
    return new Markdown(ROOT.resolve(path));
  }

  private static List<String> documentedKeys(String heading) {
    return Markdown.matches(FIRST_CELL, page("docs/reference/configuration.md").section(heading));
  }

  /** The dotted paths of all keys of a configuration record, through optionals and lists. */
  private static List<String> keys(String prefix, Type type) {
    if (type instanceof ParameterizedType wrapper) {
      return keys(prefix, wrapper.getActualTypeArguments()[0]);
    }
    List<String> keys = new ArrayList<>();
    boolean isHexString = type == Address.class || type == Bytes32.class;
    if (type instanceof Class<?> record && record.isRecord() && !isHexString) {
      for (RecordComponent component : record.getRecordComponents()) {
        String key = prefix + component.getName();
        keys.add(key);
        keys.addAll(keys(key + ".", component.getGenericType()));
      }
    }
    return keys;
  }
}
