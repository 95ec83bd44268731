package network.assay.oracle.inference.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.inference.Surcharge;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestJsonTest {
  private static final Manifest MANIFEST = Manifests.of("acme/tiny", 1e-4);
  private static final String TEXT =
      """
      {"format":"assay-model/1","name":"acme/tiny","kind":"chat","precision":"Q8_0","contextTokens":8192,\
      "source":{"repository":"acme/tiny","revision":"%3$s","files":[{"path":"model.gguf","sha256":"%1$s","bytes":9}]},\
      "files":{"tokenizer":{"path":"tokenizer.gguf","sha256":"%2$s","bytes":3},\
      "weights":{"path":"model.gguf","sha256":"%1$s","bytes":9}},\
      "settings":{"prefix":"质 \\"x\\"\\n"},"bands":{"distance":1.0E-4},"calibration":{}}\
      """
          .formatted("a".repeat(64), "b".repeat(64), "c".repeat(40));

  private static Manifest parse(String text) {
    return ManifestJson.parse(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aSettingThatOlderReleasesWouldIgnoreNeedsAFormatThatTheyRefuse() {
    Manifest surcharged = MANIFEST.withSurcharge(new Surcharge(40));
    Manifest fast = MANIFEST.sealedOnly().withSettings(new SealedServing(true, 3).toSettings());

    for (Manifest manifest : List.of(surcharged, fast)) {
      String text = new String(ManifestJson.write(manifest), StandardCharsets.UTF_8);
      assertThat(parse(text)).isEqualTo(manifest);
      assertThatThrownBy(() -> parse(text.replace("assay-model/2", "assay-model/1")))
          .hasMessageContaining("canonical");
    }
    assertThat(surcharged.surcharge().percent()).isEqualTo(40);
    assertThat(SealedServing.of(fast)).isEqualTo(new SealedServing(true, 3));
  }

  @ParameterizedTest
  @CsvSource({
    "false, surchargePercent, 101",
    "false, surchargePercent, 0",
    "false, surchargePercent, 040",
    "false, surchargePercent, -5",
    "false, draftTokens, 1",
    "false, cachePrecision, fp8",
    "true, surchargePercent, 40",
    "true, draftTokens, 9",
    "true, draftTokens, 1 --trust-remote-code",
    "true, cachePrecision, fp8 --trust-remote-code"
  })
  void aSettingOutsideItsTypeOrKindIsRefused(boolean isSealedOnly, String key, String value) {
    Manifest manifest =
        (isSealedOnly ? MANIFEST.sealedOnly() : MANIFEST).withSettings(Map.of(key, value));

    assertThatThrownBy(() -> ManifestJson.parse(ManifestJson.write(manifest)))
        .isInstanceOf(ModelException.class);
  }

  @Test
  void theCanonicalBytesNeverChange() {
    assertThat(ManifestJson.write(MANIFEST)).asString(StandardCharsets.UTF_8).isEqualTo(TEXT);
    assertThat(parse(TEXT)).isEqualTo(MANIFEST);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          model/1 | model/3 | format
          model/1 | model/2 | canonical
          :8192 | : 8192 | canonical
          :8192 | :8192,"extra":1 | canonical
          :8192 | :8192,"contextTokens":8192 | canonical
          "chat" | 5 | canonical
          :8192 | :"8192" | wrong type
          :8192 | :99999999999 | wrong type
          :8192 | :0 | contextTokens
          1.0E-4 | -1.0 | bands
          "distance" | "other" | bands
          "weights" | "zeights" | files
          "Q8_0" | "../x" | precision
          "revision":"c | "revision":"../ | source
          "repository":"acme/tiny" | "repository":"mallory/tiny" | name
          acme/tiny | acme/.. | name
          "name":"acme/tiny" | "name":"0xabc" | name
          [{"path":" | [{"path":"../ | relative path
          """)
  void refusesAnInvalidManifest(String original, String replacement, String cause) {
    assertThatThrownBy(() -> parse(TEXT.replace(original, replacement)))
        .isInstanceOf(ModelException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void localFilesCannotTakeAHubName() {
    String local =
        TEXT.replace("\"repository\":\"acme/tiny\"", "\"repository\":\"\"")
            .replace("c".repeat(40), "");
    assertThatThrownBy(() -> parse(local)).hasMessageContaining("hub id of its own source");
    assertThat(parse(local.replace("acme/tiny", "tiny")).name()).isEqualTo("tiny");
  }

  @Test
  void damagedBytesOnlyEverRaiseAModelException() {
    List<String> texts =
        new ArrayList<>(List.of("[".repeat(20_000), " ".repeat(24_001), "null", TEXT + "{}"));
    for (int i = 0; i < TEXT.length(); i++) {
      texts.add(TEXT.substring(0, i));
      texts.add(TEXT.substring(0, i) + "\u0000" + TEXT.substring(i + 1));
    }
    texts.forEach(text ->
        assertThatThrownBy(() -> parse(text), "%s", text).isInstanceOf(ModelException.class));
  }
}
