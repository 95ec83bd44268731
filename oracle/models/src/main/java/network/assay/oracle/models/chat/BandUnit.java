package network.assay.oracle.models.chat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.gguf.GgufConversion;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.llama.Rerun;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;

/**
 * The one number that a chat model's bands follow from: the mean distance between its weights and a
 * 4-bit copy, on fixed texts. Every oracle computes it for itself.
 */
public final class BandUnit {
  /** The second band of a manifest without reference weights. */
  public static final String MARGIN = "margin";

  /** Below this, rounding differences between honest engines would fill the bands. */
  private static final double UNIT_MIN = 0.02;

  /** Questions and answers. They are part of the protocol, so they must never change. */
  private static final List<List<String>> TEXTS =
      List.of(
          List.of(
              "Explain how a lighthouse works.",
              "A lighthouse is a tower with a bright lamp at the top. A large lens gathers the light"
                  + " into a narrow beam, which turns at a fixed speed. Sailors count the flashes and compare"
                  + " them with their charts, so they know which part of the coast they are near."),
          List.of(
              "Write a C function that reverses a linked list.",
              """
              struct node *reverse(struct node *head) {
                struct node *done = NULL;
                while (head) {
                  struct node *next = head->next;
                  head->next = done;
                  done = head;
                  head = next;
                }
                return done;
              }\
              """),
          List.of(
              "A ferry carries 37 cars and sails 6 times a day. How many cars is that in a week?",
              "In one day the ferry carries 37 times 6, which is 222 cars. A week has seven days, so the"
                  + " total is 1,554 cars, provided that every crossing is full."),
          List.of(
              "Pourquoi la mer est-elle salée ?",
              "La pluie dissout les minéraux des roches, et les rivières les portent jusqu'à la mer."
                  + " L'eau s'évapore, mais le sel reste."));

  private BandUnit() {}

  /** The tolerance of a tier, in logits. */
  public static double band(double unit, InferenceTier tier) {
    return tier == InferenceTier.REDUCED ? unit / 2 : unit / 4;
  }

  /** Computes the unit at the first call on a machine, and keeps it beside the weights. */
  public static double of(LocalModel model, RerunOptions options) {
    Weights weights = Weights.of(model);
    Path kept =
        weights.derive("unit", file -> Files.writeString(file, measure(model, weights, options)));
    try {
      return Double.parseDouble(Files.readString(kept));
    } catch (IOException | NumberFormatException e) {
      throw new ModelException(kept + " is damaged. Delete it.", e);
    }
  }

  /** The mean distance between two models with one tokenizer, on the same general texts. */
  public static double between(LocalModel served, LocalModel reference, RerunOptions options) {
    return between(served, reference, TEXTS, options);
  }

  /** The same on these texts, each of which is a question and its answer. */
  public static double between(
      LocalModel served, LocalModel reference, List<List<String>> texts, RerunOptions options) {
    return LogitDistance.mean(
        Arrays.stream(
            LogitDistance.between(
                predictions(served, texts, options), predictions(reference, texts, options))));
  }

  private static List<Prediction> predictions(
      LocalModel model, List<List<String>> texts, RerunOptions options) {
    try (ChatCodec codec = new ChatCodec(model);
        RerunProcess process = Weights.of(model).open(options)) {
      return texts.stream()
          .flatMap(
              text -> process.evaluate(codec.exchange(text.getFirst(), text.getLast())).stream())
          .toList();
    }
  }

  private static String measure(LocalModel model, Weights weights, RerunOptions options)
      throws IOException {
    List<Rerun> texts;
    List<Prediction> exact = new ArrayList<>();
    try (ChatCodec codec = new ChatCodec(model);
        RerunProcess reference = weights.open(options)) {
      texts = TEXTS.stream().map(text -> codec.exchange(text.getFirst(), text.getLast())).toList();
      List<List<Prediction>> runs = texts.stream().map(reference::evaluate).toList();
      if (runs.stream().allMatch(run -> codec.endsAnswer(run.getFirst().all().ids()[0]))) {
        throw new ModelException(
            "The model would give empty answers: its first token ends each of them. Check its chat template. If it starts with a control token, add its unquantised weights without --quant.");
      }
      runs.forEach(exact::addAll);
    }
    Path copy = weights.derived().resolve("unit.gguf");
    GgufConversion.quantize(
        weights.file(), copy, model.manifest().precision().equals("Q4_0") ? "Q3_K_S" : "Q4_0");
    try (RerunProcess cheap =
        new Weights(copy, Files.size(copy), weights.derived()).open(options)) {
      List<Prediction> rounded =
          texts.stream().flatMap(text -> cheap.evaluate(text).stream()).toList();
      double unit = LogitDistance.mean(Arrays.stream(LogitDistance.between(rounded, exact)));
      if (unit < UNIT_MIN) {
        throw new ModelException("Audits cannot tell this model's weights from a 4-bit copy.");
      }
      return String.format(Locale.ROOT, "%.3g", unit);
    } finally {
      Files.delete(copy);
    }
  }
}
