package network.assay.agent.engines.chat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.agent.engines.EditedModels;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.ChatAudit;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.fixtures.TestScale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever bytes a device signs, the real exact checks and the real judge pass or fail them. */
@Tag("integration")
class TranscriptFuzzTest {
  private static final List<String> SETTINGS =
      List.of(
          "'temperature':0",
          "'temperature':1",
          "'temperature':2,'top_p':0.3,'stop':['a','\\u00e9']",
          "'temperature':0.1,'seed':5",
          "'top_k':2,'min_p':0.5",
          "'logprobs':true,'top_logprobs':20",
          "'logprobs':true,'top_logprobs':3,'response_format':{'type':'json_object'}",
          "'response_format':{'type':'json_object'}",
          "'temperature':0,'presence_penalty':2,'response_format':{'type':'json_object'}",
          "'frequency_penalty':-2,'repetition_penalty':1.5,'logit_bias':{'65':100,'66':-100}",
          "'reasoning_effort':'high','stop':'>'",
          "'tool_choice':'required','tools':[{'type':'function','function':{'name':'f'}}]");

  /** The codec parses each of these arrays only once. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Request(byte[] body, int version) {}

  private final List<Request> requests = new ArrayList<>();
  private final List<ChatAudit> audits = new ArrayList<>();
  @AutoClose private ChatCodec codec;
  private RandomLogits model;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    LocalModel bytes =
        EditedModels.withSetting(
            ByteModel.write(folder, "F32", 0), "reasoning", "<think> </think>");
    Manifest own = bytes.manifest();
    Manifest reference = EditedModels.withSetting(bytes, Manifest.REFERENCE, "F32").manifest();
    assertThat(reference.hasReference()).isTrue();
    codec = new ChatCodec(bytes);
    model = new RandomLogits(codec.vocabulary().size(), 0);
    Judge.Model rounded = new RandomLogits(codec.vocabulary().size(), 0.05f);
    audits.add(new ChatAudit(own, false, codec, model, rounded));
    audits.add(new ChatAudit(reference, false, codec, model, rounded));
    audits.add(new ChatAudit(reference, true, codec, model, rounded));
    for (String settings : SETTINGS) {
      String body =
          "{'messages':[{'role':'user','content':'Hi'}],'max_tokens':10," + settings + "}";
      IntStream.rangeClosed(0, InferenceRules.VERSION)
          .forEach(version ->
              requests.add(new Request(body.replace('\'', '"').getBytes(UTF_8), version)));
    }
  }

  @Test
  void noAuditIsInconclusive() {
    fuzz(5_000);
  }

  @Test
  @Tag("deep")
  @Timeout(3_600)
  void noneOfAMillionAuditsIsInconclusive() {
    fuzz(TestScale.scaled(1_000_000, 5_000));
  }

  private void fuzz(int cases) {
    Map<String, Integer> outcomes = new TreeMap<>();
    for (int seed = 0; seed < cases; seed++) {
      Finding finding = auditOf(seed);
      assertThat(finding).as("seed %d", seed).isNotInstanceOf(Finding.Inconclusive.class);
      outcomes.merge(
          finding instanceof Finding.Rejected why ? why.reason() : "passed", 1, Integer::sum);
    }
    System.out.println(outcomes);
    assertThat(outcomes)
        .containsKeys(
            "passed",
            Judge.WRONG_LOGITS,
            Judge.WRONG_SAMPLING,
            "MALFORMED_TRANSCRIPT",
            "WRONG_OUTPUT");
  }

  private Finding auditOf(int seed) {
    Random random = new Random(Keccak.hashUtf8("case " + seed).hashCode());
    Request request = pick(random, requests);
    InferenceTier tier =
        request.version() == 0 ? InferenceTier.NONE : pick(random, List.of(InferenceTier.values()));
    Call call =
        new Call(
            request.body(),
            Keccak.hashUtf8("nonce " + seed),
            new InferenceRules(request.version(), tier));
    try {
      return pick(random, audits).measure(call, damaged(random, answer(random, call))).finding();
    } catch (RuntimeException e) {
      throw new AssertionError("The audit of seed " + seed + " threw.", e);
    }
  }

  private static <T> T pick(Random random, List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  /** An answer that is usually well formed, so that it reaches the judge. */
  private Answer answer(Random random, Call call) {
    Prompt prompt;
    try {
      prompt = codec.prompt(call);
    } catch (RequestRefused _) {
      // The rules version does not know this request. A device can answer it all the same.
      return answer(random, new Call(requests.getLast().body(), call.nonce()));
    }
    Sampling sampling = Sampling.of(prompt, call.nonce(), pick(random, List.of(Sampler.values())));
    AnswerText text = new AnswerText(codec, prompt);
    int[] tokens = new int[1 + random.nextInt(prompt.maxTokens())];
    List<TopLogits> logits = new ArrayList<>();
    double lies = pick(random, List.of(0.0, 0.1, 1.0));
    for (int at = 0; at < tokens.length && !text.hasEnded(); at++) {
      TopLogits right =
          model.predict(
              at == 0 ? prompt.tokens()[prompt.tokens().length - 1] : tokens[at - 1],
              !sampling.grammar().isEmpty());
      tokens[at] =
          random.nextDouble() < lies ? random.nextInt(codec.vocabulary().size()) : right.ids()[0];
      TopLogits listed =
          random.nextDouble() < lies ? madeUp(random, tokens[at]) : right.first(Sampling.TOP_K);
      logits.add(hasLogits(sampling, tokens, at) ? listed : TopLogits.NONE);
      text.add(tokens[at]);
    }
    byte[] encoded =
        new Transcript(
                prompt.tokens(), Arrays.copyOf(tokens, logits.size()), logits, sampling.sampler())
            .encode();
    Transcript rounded = Transcript.decode(encoded).orElseThrow();
    return new Answer(text.output(rounded, 0).encode(), encoded, rounded.usage());
  }

  /** Ties, the largest gaps that the encoding allows, and lists with or without the token. */
  private TopLogits madeUp(Random random, int token) {
    Map<Integer, Float> byId = new HashMap<>();
    float spread = pick(random, List.of(0f, 0.01f, 5f, 256f));
    for (int left = 1 + random.nextInt(Sampling.TOP_K); left > 0; left--) {
      byId.put(
          random.nextInt(8) == 0 ? token : random.nextInt(codec.vocabulary().size()),
          -spread * random.nextFloat());
    }
    return TopLogits.sorted(byId);
  }

  private boolean hasLogits(Sampling sampling, int[] tokens, int at) {
    var sinceCall = new ByteArrayOutputStream();
    for (int i = Math.min(at, sampling.openingTokens()); i <= at; i++) {
      sinceCall.writeBytes(codec.vocabulary().piece(tokens[i]));
    }
    return sampling.sampler().isVllm()
        || (sampling.logitsAt(at) != Sampling.Logits.NONE
            && !Vocabulary.endsInsideCharacter(sinceCall.toByteArray(), sinceCall.size()));
  }

  private static Answer damaged(Random random, Answer answer) {
    Usage usage = answer.usage();
    return switch (random.nextInt(10)) {
      case 0 -> new Answer(damaged(random, answer.output()), answer.transcript(), usage);
      case 1, 2, 3 -> new Answer(answer.output(), damaged(random, answer.transcript()), usage);
      case 4 ->
          new Answer(
              answer.output(),
              answer.transcript(),
              new Usage(usage.inputTokens(), random.nextInt(3)));
      default -> answer;
    };
  }

  private static byte[] damaged(Random random, byte[] bytes) {
    byte[] changed =
        Arrays.copyOf(
            bytes, random.nextInt(8) == 0 ? random.nextInt(bytes.length + 8) : bytes.length);
    if (changed.length > 0) {
      int at = random.nextInt(changed.length);
      byte value = (byte) (int) pick(random, List.of(0, -1, 0x7f, 0x80, random.nextInt()));
      Arrays.fill(changed, at, Math.min(changed.length, at + 1 + random.nextInt(4)), value);
    }
    return changed;
  }
}
