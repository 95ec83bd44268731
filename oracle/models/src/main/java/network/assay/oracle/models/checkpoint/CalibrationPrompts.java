package network.assay.oracle.models.checkpoint;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.chat.PromptCodec;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests that set a checkpoint's bands. They are part of the protocol, so they must never
 * change.
 */
public final class CalibrationPrompts {
  private static final List<String> QUESTIONS =
      List.of(
          "Describe a mountain village in winter.",
          "Write a Python function that finds the median of a list.",
          "Explique pourquoi le ciel est bleu.",
          "A train covers 312 km in 2.5 hours. Work out its speed step by step.",
          "Write a short poem about an old bridge.",
          "What are the trade-offs between B-trees and hash indexes?",
          "Draft a polite email that postpones a meeting.",
          "Erzähle eine kurze Geschichte über einen Fuchs.",
          "List five uses of copper, with one sentence for each.",
          "Write an SQL query that finds each customer's latest order.");

  /** Rounding noise depends on the text, and is highest in scripts that a model hardly knows. */
  private static final List<String> IN_OTHER_SCRIPTS =
      List.of(
          "Расскажи, как пекут хлеб.",
          "请解释潮汐是怎样形成的。",
          "اشرح كيف تعمل البوصلة.",
          "ዝናብ እንዴት ይፈጠራል?",
          "ಮಳೆ ಹೇಗೆ ಬರುತ್ತದೆ?");

  private static final String FOR_A_LONG_ANSWER = "Write a long history of map making.";

  /** Replaces a long default system prompt, which every node would evaluate at each start. */
  private static final String SYSTEM = "Be helpful.";

  /** Some models cut a picture into squares, and a wide one has the fewest. */
  private static final int PICTURE_WIDTH = 512;

  private static final int PICTURE_HEIGHT = 128;

  private CalibrationPrompts() {}

  /** Ten questions, and for a model that reads images two more about a picture. */
  public static List<Call> all(PromptCodec codec, boolean readsImages, int answerTokens) {
    Optional<String> system = system(codec);
    Stream<Call> pictures =
        readsImages
            ? IntStream.of(1, 2).mapToObj(seed -> aboutPicture(seed, answerTokens))
            : Stream.of();
    return Stream.concat(
            QUESTIONS.stream().map(question -> call(system, question, answerTokens)), pictures)
        .toList();
  }

  public static List<Call> inOtherScripts(PromptCodec codec, int answerTokens) {
    Optional<String> system = system(codec);
    return IN_OTHER_SCRIPTS.stream().map(text -> call(system, text, answerTokens)).toList();
  }

  public static Call forALongAnswer(PromptCodec codec, int answerTokens) {
    return call(system(codec), FOR_A_LONG_ANSWER, answerTokens);
  }

  private static Optional<String> system(PromptCodec codec) {
    return Optional.of(SYSTEM).filter(text -> accepts(codec, call(Optional.of(text), "Hi", 1)));
  }

  static Call greedy(String text, int answerTokens) {
    return call(Optional.empty(), text, answerTokens, 0);
  }

  public static Call question(String text, int answerTokens) {
    return call(Optional.empty(), text, answerTokens);
  }

  public static Call aboutPicture(int seed, int answerTokens) {
    ArrayNode parts = JsonNodeFactory.instance.arrayNode();
    parts.addObject().put("type", "image_url").putObject("image_url").put("url", picture(seed));
    parts.addObject().put("type", "text").put("text", "Describe this picture in detail.");
    return call(Optional.empty(), parts, answerTokens);
  }

  private static boolean accepts(PromptCodec codec, Call call) {
    try {
      return codec.prompt(call).tokens().length > 0;
    } catch (RequestRefused _) {
      return false;
    }
  }

  private static Call call(Optional<String> system, Object content, int answerTokens) {
    return call(system, content, answerTokens, 1);
  }

  private static Call call(
      Optional<String> system, Object content, int answerTokens, int temperature) {
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("max_tokens", answerTokens)
            .put("temperature", temperature)
            .put("seed", 1);
    ArrayNode messages = body.putArray("messages");
    system.ifPresent(text -> messages.addObject().put("role", "system").put("content", text));
    messages.addObject().put("role", "user").putPOJO("content", content);
    return new Call(
        JsonMapper.shared().writeValueAsBytes(body),
        Bytes32.ZERO,
        InferenceRules.agreed(InferenceRules.VERSION, InferenceTier.NONE));
  }

  /** Coloured discs on a gradient, as a data URL. */
  public static String picture(int seed) {
    Random random = new Random(seed);
    BufferedImage image =
        new BufferedImage(PICTURE_WIDTH, PICTURE_HEIGHT, BufferedImage.TYPE_INT_RGB);
    int shade = random.nextInt(1 << 16) << 8;
    paint(image, (_, _) -> true, y -> shade + 2 * y);
    for (int disc = 0; disc < 4; disc++) {
      int centreX = random.nextInt(image.getWidth());
      int centreY = random.nextInt(image.getHeight());
      int radius = 15 + random.nextInt(30);
      int colour = random.nextInt(1 << 24);
      paint(image, (x, y) -> Math.hypot(x - centreX, y - centreY) < radius, _ -> colour);
    }
    try {
      ByteArrayOutputStream png = new ByteArrayOutputStream();
      ImageIO.write(image, "png", png);
      return "data:image/png;base64," + Base64.getEncoder().encodeToString(png.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void paint(
      BufferedImage image, BiPredicate<Integer, Integer> area, IntUnaryOperator colourOfRow) {
    for (int y = 0; y < image.getHeight(); y++) {
      for (int x = 0; x < image.getWidth(); x++) {
        if (area.test(x, y)) {
          image.setRGB(x, y, colourOfRow.applyAsInt(y));
        }
      }
    }
  }
}
