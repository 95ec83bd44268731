package network.assay.testchain.bench.answers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelQuestion;
import tools.jackson.databind.json.JsonMapper;

/** A question of a kind that contracts ask. Its model-labelled answer follows from its text. */
record ChoiceQuestion(String topic, String prompt, List<String> choices, String expected) {
  /** A hundred questions. Each ten in a row have the same mix of topics. */
  static List<ChoiceQuestion> all() {
    try (InputStream in =
        Objects.requireNonNull(ChoiceQuestion.class.getResourceAsStream("questions.jsonl"))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> JsonMapper.shared().readValue(line, ChoiceQuestion.class))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ModelQuestion asWritten() {
    return rotated(0);
  }

  /** Every rotation of the choices, so each choice takes each position once. */
  List<ModelQuestion> inEveryPosition() {
    return IntStream.range(0, choices.size()).mapToObj(this::rotated).toList();
  }

  private ModelQuestion rotated(int places) {
    List<String> order = new ArrayList<>(choices);
    Collections.rotate(order, places);
    return ModelQuestion.choice(Bytes32.ZERO, prompt, order);
  }
}
