package network.assay.oracle.models.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.listing.CalibrationRuns.ReferenceCheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContextChoiceTest {
  private static ReferenceCheck gpu(int tokens) {
    return new ReferenceCheck(Optional.empty(), true, tokens, false);
  }

  private static int outOfMemory() {
    throw new ModelException("Out of memory.");
  }

  @ParameterizedTest
  @CsvSource({
    "262144, 321172, 262144, 262144, own",
    "1048576, 321172, 900000, 262144, --context",
    "262144, 145391, 262144, 135168, reference server",
    "262144, 145000, 262144, 135168, reference server",
    "262144, 321172, 60000, 53248, vLLM",
    "262144, 33000, 262144, 32768, reference server",
    "262144, 57500, 20000, 16384, vLLM",
    "2048, 57500, 2048, 2048, own"
  })
  void theContextFitsTheModelAndBothServers(
      int model, int reference, int engine, int expected, String reason) {
    ContextChoice choice =
        ContextChoice.LONGEST.fit(Optional.empty(), model, gpu(reference), () -> engine);
    assertThat(choice.tokens()).isEqualTo(expected);
    assertThat(choice.reason()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({"400000, true, 400000", "9000, false, 9000", ", false, 4500", ", true, 32768"})
  void theChoiceNeedsNoAnswerFromVllm(Integer given, boolean hasGpu, int expected) {
    var reference = new ReferenceCheck(Optional.empty(), hasGpu, 500_000, false);
    ContextChoice choice =
        ContextChoice.LONGEST.fit(
            Optional.ofNullable(given), 1 << 20, reference, ContextChoiceTest::outOfMemory);
    assertThat(choice.tokens()).isEqualTo(expected);
  }

  @Test
  void aFailedLongCalibrationIsRepeatedOnceWithAShorterText() {
    List<String> said = new ArrayList<>();
    int used =
        ContextChoice.LONGEST.runOrShorten(
            choice -> choice.tokens() > 40_000 ? outOfMemory() : choice.tokens(), said::add);
    assertThat(used).isEqualTo(32_768);
    assertThatThrownBy(
            () -> new ContextChoice(used, "").runOrShorten(_ -> outOfMemory(), said::add))
        .hasMessage("Out of memory.");
    assertThat(said).singleElement().asString().contains("Warning", "Out of memory.");
  }
}
