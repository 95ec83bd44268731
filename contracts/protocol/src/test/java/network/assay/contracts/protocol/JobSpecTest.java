package network.assay.contracts.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import network.assay.contracts.protocol.work.Passages;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobSpecTest {
  private static final JobSpec SPEC =
      new JobSpec(1, "embeddings", Keccak.hashUtf8("m"), "fp32", Keccak.hashUtf8("i"), 10, 1000);

  @Test
  void comesBackFromItsBytes() {
    assertThat(JobSpec.parse(SPEC.toBytes())).isEqualTo(SPEC);
  }

  @Test
  void whenItIsDeletedIsSaidOnceOrNotAtAll() {
    JobSpec soon = SPEC.deletedAfter(3_600);
    assertThat(JobSpec.parse(soon.toBytes())).isEqualTo(soon);
    assertThat(JobSpec.parse(SPEC.toBytes()).deleteAfterS()).isZero();
    String text = new String(soon.toBytes(), StandardCharsets.UTF_8);
    for (String bad : new String[] {"0", "-1", "\"3600\"", "1.5", "null", "315360001", "1e30"}) {
      String changed = text.replace(":3600", ":" + bad);
      assertThatThrownBy(() -> JobSpec.parse(changed.getBytes(StandardCharsets.UTF_8)))
          .as(bad)
          .hasMessageContaining("INVALID_SPEC");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "1",
        "{}",
        "{\"version\":1}",
        "{\"version\":null}",
        "not json",
        "{\"version\":1e99}",
      })
  void refusesWhatIsNoSpecification(String text) {
    assertThatThrownBy(() -> JobSpec.parse(text.getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("MALFORMED_SPEC");
  }

  @Test
  void longPassagesAreWrittenOnlyWhenAskedFor() {
    JobSpec spec = SPEC.withLongPassages(true).deletedAfter(5);
    assertThat(JobSpec.parse(spec.toBytes())).isEqualTo(spec);
    assertThat(new String(SPEC.toBytes(), StandardCharsets.UTF_8)).doesNotContain("longPassages");
    String off = new String(spec.toBytes(), StandardCharsets.UTF_8).replace("true", "false");
    assertThatThrownBy(() -> JobSpec.parse(off.getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("longPassages");
    byte[] text = "word ".repeat(200).getBytes(StandardCharsets.UTF_8);
    assertThat(Passages.split(SPEC, text)).hasSize(2);
    assertThat(Passages.split(spec, text)).hasSize(1);
  }

  @Test
  void refusesUnknownRepeatedAndTrailing() {
    String text = new String(SPEC.toBytes(), StandardCharsets.UTF_8);
    for (String bad :
        new String[] {
          text.replace("{", "{\"extra\":1,"),
          text.replace("{", "{\"version\":1,"),
          text + "{}",
          text.replace("\"version\":1", "\"version\":\"x\""),
        }) {
      assertThatThrownBy(() -> JobSpec.parse(bad.getBytes(StandardCharsets.UTF_8)))
          .as(bad)
          .hasMessageContaining("MALFORMED_SPEC");
    }
  }

  @Test
  void refusesValuesOutOfBounds() {
    String text = new String(SPEC.toBytes(), StandardCharsets.UTF_8);
    for (String bad :
        new String[] {
          text.replace("\"version\":1", "\"version\":2"),
          text.replace("embeddings", "mining"),
          text.replace("fp32", "int8"),
          text.replace("\"inputBytes\":10", "\"inputBytes\":0"),
          text.replace("\"resultBytesMax\":1000", "\"resultBytesMax\":1000000000"),
        }) {
      assertThatThrownBy(() -> JobSpec.parse(bad.getBytes(StandardCharsets.UTF_8)))
          .as(bad)
          .hasMessageContaining("INVALID_SPEC");
    }
    assertThatThrownBy(() -> JobSpec.parse(new byte[1 << 20])).hasMessageContaining("TOO_LONG");
  }
}
