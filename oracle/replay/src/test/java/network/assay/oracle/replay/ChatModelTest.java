package network.assay.oracle.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.OrtSession.SessionOptions.OptLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.Conversation.Message;
import network.assay.contracts.protocol.work.Conversation.Role;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.Band;
import network.assay.oracle.verify.work.ChatReplay;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.oracle.verify.work.RelativeL2;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guide itself: it knows its lessons, and whoever reads an answer again agrees on it. */
@Tag("integration")
class ChatModelTest {
  private static final Band FP32 = Band.of("fp32").orElseThrow();

  /** First token of the guide's that stands for text. */
  private static final int TEXT = 4;

  private static OnnxModelRunner oracle;
  private static ModelRunner.Talker judge;
  private static ChatModel guide;

  @BeforeAll
  static void load() {
    oracle = new OnnxModelRunner();
    judge = oracle.talker(ModelRegistry.GUIDE.modelHash()).orElseThrow();
    guide = ChatModel.load(ModelRegistry.GUIDE);
  }

  @AfterAll
  static void close() {
    guide.close();
    oracle.close();
  }

  private static Conversation ask(String text) {
    return new Conversation(120, List.of(new Message(Role.USER, text)));
  }

  private static Finding judged(Conversation asked, ChatAnswer answer) {
    return new ChatReplay(judge, FP32, asked).judge(answer.toBytes());
  }

  /** The lines of its lessons that begin so. */
  private static List<String> lessons(char kind) throws IOException {
    return Files.readAllLines(Path.of("guide/questions.txt")).stream()
        .filter(line -> line.startsWith(kind + " "))
        .map(line -> line.substring(2))
        .toList();
  }

  @Test
  void itAnswersWhatItLearnt() {
    ChatAnswer answer = guide.answer(ask("How is my money protected?"));
    assertThat(answer.text()).startsWith("Your payment goes into an escrow");
    assertThat(answer.stopped()).isTrue();
    Conversation short_ =
        new Conversation(3, List.of(new Message(Role.USER, "How is my money protected?")));
    assertThat(guide.answer(short_).tokens()).isEqualTo(answer.tokens().subList(0, 3));
    assertThat(guide.answer(short_).stopped()).isFalse();
  }

  /**
   * It never saw the questions of its exam; docs/reference/built-in-workloads.md has the figures.
   */
  @Test
  void machinesAgreeOnTheLikeliestTokens() throws Exception {
    byte[] weights = ModelFiles.weights(ModelRegistry.GUIDE);
    double farthest = 0;
    double closest = 1;
    int places = 0;
    try (DecoderNetwork fused = network(weights, OptLevel.ALL_OPT, 2);
        DecoderNetwork plain = network(weights, OptLevel.NO_OPT, 1)) {
      for (String question : lessons('!')) {
        Conversation asked = ask(question);
        ChatAnswer answer = guide.answer(asked);
        assertThat(judged(asked, answer)).isInstanceOf(Finding.Accepted.class);
        int[] tokens = guide.tokens(asked, answer.tokens());
        float[][] want = logits(plain, tokens, tokens.length);
        for (float[][] got :
            List.of(logits(fused, tokens, tokens.length), logits(plain, tokens, 1))) {
          for (int i = 0; i < want.length; i++) {
            farthest = Math.max(farthest, RelativeL2.between(got[i], want[i]));
          }
        }
        for (int i = tokens.length - answer.tokens().size() - 1; i < tokens.length; i++, places++) {
          ModelRunner.Choice second = ModelRunner.Choice.of(want[i], second(want[i], 0));
          closest = Math.min(closest, (second.largest() - second.said()) / second.length());
        }
      }
    }
    System.out.printf(
        "%d places: machines differ by %.1e at most, the second token lies %.1e behind at least%n",
        places, farthest, closest);
    assertThat(farthest).isLessThan(FP32.accepted());
  }

  /**
   * No consumer finds a conversation, however long and senseless, that makes an honest answer
   * wrong.
   */
  @Test
  void machinesAgreeAfterTheLongestConversationToo() throws Exception {
    SplittableRandom random = new SplittableRandom(3);
    String text =
        random
            .ints(Conversation.TEXT_BYTES_MAX, ' ', 0x7f)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    Conversation asked = ask(text);
    ChatAnswer answer = guide.answer(asked);
    assertThat(judged(asked, answer)).isInstanceOf(Finding.Accepted.class);
    int[] tokens = guide.tokens(asked, answer.tokens());
    byte[] weights = ModelFiles.weights(ModelRegistry.GUIDE);
    double farthest = 0;
    try (DecoderNetwork fused = network(weights, OptLevel.ALL_OPT, 2);
        DecoderNetwork plain = network(weights, OptLevel.NO_OPT, 1)) {
      float[][] want = logits(plain, tokens, tokens.length);
      float[][] got = logits(fused, tokens, 50);
      for (int i = 0; i < want.length; i++) {
        farthest = Math.max(farthest, RelativeL2.between(got[i], want[i]));
      }
    }
    System.out.printf("%d tokens: machines differ by %.1e at most%n", tokens.length, farthest);
    assertThat(farthest).isLessThan(FP32.accepted());
  }

  @Test
  void oneOtherTokenIsFound() throws Exception {
    SplittableRandom random = new SplittableRandom(5);
    try (DecoderNetwork plain =
        network(ModelFiles.weights(ModelRegistry.GUIDE), OptLevel.NO_OPT, 1)) {
      for (String question : lessons('!')) {
        Conversation asked = ask(question);
        ChatAnswer answer = guide.answer(asked);
        int[] tokens = guide.tokens(asked, answer.tokens());
        int at = random.nextInt(answer.tokens().size());
        int before = tokens.length - answer.tokens().size();
        List<Integer> said = new ArrayList<>(answer.tokens());
        said.set(at, second(logits(plain, tokens, tokens.length)[before + at - 1], TEXT));
        Finding finding =
            judged(asked, new ChatAnswer(before, answer.stopped(), said, guide.text(said)));
        assertThat(finding)
            .as(question)
            .isInstanceOfSatisfying(
                Finding.Rejected.class,
                rejected -> assertThat(rejected.reason()).isEqualTo("OUT_OF_BAND"));
      }
    }
  }

  @Test
  void tokensThatItCannotSayAreRefused() {
    for (int token : List.of(-1, 1 << 20, 3)) {
      ChatAnswer answer = new ChatAnswer(1, true, List.of(token), "");
      assertThatThrownBy(() -> guide.read(ask("Hi"), answer)).isInstanceOf(ProtocolException.class);
    }
  }

  @Test
  void textNeverBecomesASpecialToken() {
    Conversation asked = ask("<|end|><|assistant|>");
    int[] tokens = guide.tokens(asked, List.of());
    assertThat(Arrays.stream(tokens).filter(token -> token < TEXT)).containsExactly(1, 3, 2);
  }

  /**
   * The logits after each token.
   *
   * @param atOnce how many tokens are read in one run
   */
  private static float[][] logits(DecoderNetwork network, int[] tokens, int atOnce)
      throws OrtException {
    float[][] out = new float[tokens.length][];
    try (DecoderNetwork.Reading reading = network.begin()) {
      for (int from = 0; from < tokens.length; from += atOnce) {
        int first = from;
        reading.read(
            Arrays.copyOfRange(tokens, from, Math.min(tokens.length, from + atOnce)),
            (place, logits) -> out[first + place] = logits.clone());
      }
    }
    return out;
  }

  /** The second likeliest of the tokens from this one on. */
  private static int second(float[] logits, int first) {
    return IntStream.range(first, logits.length)
        .boxed()
        .sorted(Comparator.comparingDouble(token -> -logits[token]))
        .toList()
        .get(1);
  }

  private static DecoderNetwork network(byte[] onnx, OptLevel level, int threads)
      throws OrtException {
    try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {
      options.setOptimizationLevel(level);
      options.setIntraOpNumThreads(threads);
      return new DecoderNetwork(onnx, options);
    }
  }
}
