package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import network.assay.agent.engines.Engines;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.ChatCodec;

/**
 * The real engine, except for a request with {@code SCRIPTED} and hexadecimal text. That text is
 * then the answer, and "Done." answers a tool's result. Such answers pass the exact checks, but
 * would fail an audit.
 */
record ScriptedEngine(Engine real) implements Engine {
  private static final Pattern SCRIPT = Pattern.compile("SCRIPTED (\\p{XDigit}+)");

  static Engine open(LocalModel model, EngineOptions options) {
    return new ScriptedEngine(Engines.open(model, options));
  }

  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    String body = new String(call.body(), UTF_8);
    Matcher script = SCRIPT.matcher(body);
    if (!script.find() || !(codec() instanceof ChatCodec codec)) {
      return real.answer(call, deltas, cancelled);
    }
    String wanted =
        body.contains("\"role\":\"tool\"")
            ? "Done."
            : new String(HexFormat.of().parseHex(script.group(1)), UTF_8);
    Prompt prompt = codec.prompt(call);
    int[] tokens =
        IntStream.concat(
                IntStream.of(codec.exchange("", wanted).answer()),
                IntStream.range(0, codec.vocabulary().size()).filter(codec::endsAnswer).limit(1))
            .limit(prompt.maxTokens())
            .toArray();
    AnswerText text = new AnswerText(codec, prompt);
    for (int token : tokens) {
      text.add(token);
      deltas.accept(text.nextDelta());
    }
    Transcript transcript =
        new Transcript(
            prompt.tokens(),
            tokens,
            IntStream.of(tokens)
                .mapToObj(token -> new TopLogits(new int[] {token}, new float[1]))
                .toList(),
            Sampler.VLLM_CPU);
    return new Answer(text.output(transcript, 0).encode(), transcript.encode(), transcript.usage());
  }

  @Override
  public RequestCodec codec() {
    return real.codec();
  }

  @Override
  public Optional<EngineProfile> profile() {
    return real.profile();
  }

  @Override
  public String hardware() {
    return real.hardware();
  }

  @Override
  public boolean isReady() {
    return real.isReady();
  }

  @Override
  public void close() {
    real.close();
  }
}
