package network.assay.contracts.service.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.validation.constraints.Max;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

class ConfigLoaderTest {
  record Rpc(List<URI> urls, @Max(1000) long callTimeoutMs) {
    Rpc(long callTimeoutMs) {
      this(List.of(), callTimeoutMs);
    }
  }

  record Limits(@DefaultValue("7") int perMinute, Optional<String> region) {
    Limits {
      if (perMinute < 0) {
        throw new IllegalArgumentException("perMinute must not be negative.");
      }
    }
  }

  @Validated
  @ConfigurationProperties("assay.test")
  record Settings(
      Rpc rpc,
      Address market,
      BigInteger feeMax,
      boolean strict,
      @Nullable String listen,
      @Nullable Path dataFolder,
      Optional<Limits> egress,
      Optional<List<Limits>> peers,
      @Nullable Limits api,
      @Nullable Map<String, Long> prices,
      @DefaultValue Limits limits,
      @DefaultValue List<Rpc> backups,
      @DefaultValue("*") List<String> origins,
      @DefaultValue("5") BigInteger budget) {}

  private static final String GOOD =
      """
      {
        // the endpoints, in order of preference
        "rpc": {"urls": ["http://127.0.0.1:1"], "callTimeoutMs": 500},
        "market": "0x00000000000000000000000000000000000000aa",
        "feeMax": "1000000000000000000000",
        "strict": true,
      }
      """;

  @TempDir Path folder;

  private Settings load(String text, Map<String, String> environment) throws IOException {
    Path file = Files.writeString(folder.resolve("settings.json"), text);
    return ConfigLoader.load(file, environment, Settings.class);
  }

  private static String with(String members) {
    return GOOD.replace("\"strict\"", members.replace('`', '"') + ", \"strict\"");
  }

  @Test
  void readsWindows1252AndUtf16() throws IOException {
    for (String encoding : List.of("windows-1252", "UTF-16", "UTF-16LE")) {
      byte[] saved = with("`listen`: `café`").getBytes(Charset.forName(encoding));
      Path file = Files.write(folder.resolve("saved.json"), saved);
      assertThat(ConfigLoader.load(file, Map.of(), Settings.class).listen()).isEqualTo("café");
    }
  }

  @Test
  void bindsTypesAndDefaults() throws IOException {
    Settings settings = load("\uFEFF" + GOOD.replace("\n", "\r\n"), Map.of());
    assertThat(settings.rpc()).isEqualTo(new Rpc(List.of(URI.create("http://127.0.0.1:1")), 500));
    assertThat(settings.feeMax()).isEqualTo(BigInteger.TEN.pow(21));
    assertThat(settings.market().hex()).endsWith("aa");
    assertThat(settings.listen()).isNull();
    assertThat(settings.api()).isNull();
    assertThat(settings.egress()).isEmpty();
    assertThat(settings.limits()).isEqualTo(new Limits(7, Optional.empty()));
    assertThat(settings.backups()).isEmpty();
    assertThat(settings.origins()).containsExactly("*");
    assertThat(settings.budget()).isEqualTo(5);
  }

  @Test
  void emptySectionsAndListsArePresent() throws IOException {
    Settings settings = load(with("`egress`: {}, `api`: {}, `peers`: [], `origins`: []"), Map.of());
    assertThat(settings.egress()).contains(new Limits(7, Optional.empty()));
    assertThat(settings.api()).isNotNull();
    assertThat(settings.peers()).contains(List.of());
    assertThat(settings.origins()).isEmpty();
  }

  @Test
  void valuesStayAsWritten() throws IOException {
    String members =
        """
        `listen`: `${HOME}`, `origins`: [`a,b`, ``], `dataFolder`: `../d`, `prices`: {`a/B.c`: 1},
        `peers`: [{`region`: `eu`}, {}], `backups`: [{`urls`: [], `callTimeoutMs`: 3}]\
        """;
    Settings settings = load(with(members), Map.of());
    assertThat(settings.listen()).isEqualTo("${HOME}");
    assertThat(settings.origins()).containsExactly("a,b", "");
    assertThat(settings.dataFolder()).isEqualTo(Path.of("../d"));
    assertThat(settings.prices()).isEqualTo(Map.of("a/B.c", 1L));
    assertThat(settings.peers().orElseThrow())
        .containsExactly(new Limits(7, Optional.of("eu")), new Limits(7, Optional.empty()));
    assertThat(settings.backups()).containsExactly(new Rpc(3));
  }

  @Test
  void variablesOverrideTheFile() throws IOException {
    Settings settings =
        load(
            GOOD,
            Map.of(
                "ASSAY_TEST_RPC__CALL_TIMEOUT_MS", "900",
                "ASSAY_TEST_RPC", "{\"urls\": [], \"callTimeoutMs\": 1}",
                "ASSAY_TEST_EGRESS__REGION", "eu",
                "ASSAY_TEST_ORIGINS", " [\"a\"]",
                "ASSAY_TEST_LISTEN", "[::1]:7701",
                "ASSAY_TEST_FEE_MAX", "7",
                "ASSAY_TEST_STRICT", "false"));
    assertThat(settings.rpc()).isEqualTo(new Rpc(900));
    assertThat(settings.egress().flatMap(Limits::region)).contains("eu");
    assertThat(settings.origins()).containsExactly("a");
    assertThat(settings.listen()).isEqualTo("[::1]:7701");
    assertThat(settings.feeMax()).isEqualTo(7);
    assertThat(settings.strict()).isFalse();
  }

  @Test
  void unrelatedAndKubernetesVariablesAreIgnored() throws IOException {
    Map<String, String> environment =
        Map.of(
            "ASSAY_OTHER_THING", "1",
            "ASSAY_TEST", "1",
            "ASSAY_TEST_SERVICE_HOST", "10.0.0.1",
            "ASSAY_TEST_0_SERVICE_PORT_HTTP", "80",
            "ASSAY_TEST_PORT", "tcp://10.0.0.1:80",
            "ASSAY_TEST_HEALTH_PORT", "tcp://10.0.0.1:80",
            "ASSAY_TEST_PORT_80_TCP_ADDR", "10.0.0.1");
    assertThat(load(GOOD, environment)).isEqualTo(load(GOOD, Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          `strikt`: 1 | 'strikt' is unknown. Correct or remove it. Known keys: api, backups,
          `DataFolder`: `a` | 'DataFolder' is unknown
          `peers`: [{}, {`zone`: null}] | 'peers[1].zone' is unknown
          `backups`: [{`urls`: []}] | 'backups[0].callTimeoutMs' is required
          `backups`: [{`urls`: [], `callTimeoutMs`: 1001}] | 'backups[0].callTimeoutMs' must be less
          `api`: {`perMinute`: -1} | api: perMinute must not be negative
          `api`: {`perMinute`: 1.5} | 'api.perMinute' must be a whole number
          `api`: {`perMinute`: `hunter2`} | 'api.perMinute' must be a whole number
          `api`: `hunter2` | 'api' must be an object
          `origins`: `hunter2` | 'origins' must be a list
          `origins`: [null] | 'origins[0]' must be a string
          `budget`: 1e21 | 'budget' must be a string of digits
          `backups`: [{`urls`: [`http://a/hunter2 b`]}] | 'backups[0].urls[0]' must be a valid URI
          `strict`: false | Duplicate
          `listen`: hunter2 | is not valid JSON at line 6
          """)
  void mistakesNameFileAndKeyButNotTheValue(String members, String message) {
    Throwable problem = catchThrowable(() -> load(with(members), Map.of()));
    assertThat(problem)
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContainingAll("settings.json", message);
    for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
      assertThat(cause).hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void aMistakeInAVariableNamesTheVariable() {
    assertThatThrownBy(() -> load(GOOD, Map.of("ASSAY_TEST_RPC__TIMEOUT", "3")))
        .hasMessageStartingWith("ASSAY_TEST_RPC__TIMEOUT: 'rpc.timeout' is unknown");
    assertThatThrownBy(() -> load(GOOD, Map.of("ASSAY_TEST_STRICT__A", "3")))
        .hasMessageStartingWith("ASSAY_TEST_STRICT__A: 'strict' is not an object");
  }

  @Test
  void aFileMustBeOneSmallObject() {
    assertThatThrownBy(() -> load("[]", Map.of())).hasMessageContaining("one JSON object");
    assertThatThrownBy(() -> load(GOOD + " ".repeat(1 << 20), Map.of()))
        .hasMessageContaining("at most 1 MiB");
    assertThatThrownBy(() -> ConfigLoader.load(folder.resolve("a.json"), Map.of(), Settings.class))
        .hasMessageContainingAll("There is no file", "a.json", "--config");
  }
}
