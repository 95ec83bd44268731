package network.assay.oracle.models.listing;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A tuned model's mean distance from its base, in logits. */
public record BaseDistance(double onExamples, double onGeneralText) {
  /** The base model evaluates the tuned one's answers, of which the first are to the examples. */
  static BaseDistance measure(
      CalibrationRuns tuned, int examples, Supplier<Map<String, Path>> base) {
    List<CalibrationRuns.Trace> answers = tuned.generate(EngineSetup.PUBLISHED).traces();
    List<CalibrationRuns.Trace> ofBase =
        tuned.withFiles(base).evaluate(EngineSetup.PUBLISHED, answers).traces();
    double[] distances =
        IntStream.range(0, answers.size())
            .mapToDouble(i -> Calibration.distance(answers.get(i).rows(), ofBase.get(i).rows()))
            .toArray();
    return new BaseDistance(
        Arrays.stream(distances).limit(examples).average().orElse(0),
        Arrays.stream(distances).skip(examples).average().orElse(0));
  }
}
