package network.assay.oracle.audit.chat;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.chat.BandUnit;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.Rerun;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;
import network.assay.oracle.verify.Finding;
import org.jspecify.annotations.Nullable;

/** Audits chat responses with libllama. */
public final class ChatAuditor implements Auditor, NextTokens.Source {
  private static final String EIGHT_BIT = "Q8_0";

  private final Manifest manifest;
  private final boolean hasExperts;
  private final OptionalInt contextTokens;
  private final boolean fitsInMemory;
  private final Weights weights;
  private final RerunOptions options;
  private final RerunProcess model;
  private final ChatCodec codec;
  private volatile @Nullable RerunProcess eightBit;

  /** Returns after a real re-run, and only if the manifest's bands fit the weights. */
  public ChatAuditor(LocalModel local, RerunOptions options) {
    this.manifest = local.manifest();
    this.weights = Weights.of(local);
    this.options = options;
    this.model = weights.open(options);
    this.codec = new ChatCodec(local);
    this.hasExperts = manifest.hasReference() && weights.hasExperts();
    try {
      int fits = model.contextTokens();
      this.contextTokens =
          fits < manifest.contextTokens() ? OptionalInt.of(fits) : OptionalInt.empty();
      this.fitsInMemory = model.fitsInMemory();
      Bands.requireSound(manifest, BandUnit.of(local, options));
      var _ = model.evaluate(new Rerun(new int[1], new int[1], "", false));
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  @Override
  public Device device() {
    return new Device(options.gpu() ? "llama.cpp with any GPU that it finds" : "cpu", "");
  }

  @Override
  public RequestCodec codec() {
    return codec;
  }

  @Override
  public boolean answersQuestions() {
    return fitsInMemory;
  }

  @Override
  public OptionalInt contextTokens() {
    return contextTokens;
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    return measure(call, answer).finding();
  }

  @Override
  public Finding auditStart(Call call, Answer answer) {
    return audit(call, AnswerStart.of(codec, call, answer));
  }

  /** Every rejection needs the 8-bit copy, so that must work too. */
  @Override
  public void testEngine() {
    Rerun test = codec.exchange("Hello.", "Hello!");
    var _ = model.evaluate(test);
    if (manifest.hasReference()) {
      var _ = eightBit().evaluate(test);
    }
  }

  /** Audits an answer, and reports how close it came to failing. */
  public Judge.Result measure(Call call, Answer answer) {
    return new ChatAudit(
            manifest,
            hasExperts,
            codec,
            rerun -> model.evaluate(rerun, call.serving().cacheKey()),
            rerun -> eightBit().evaluate(rerun))
        .measure(call, answer);
  }

  @Override
  public NextTokens nextTokens(Call call) {
    Prompt prompt = codec.prompt(call);
    return new NextTokens(
        start ->
            model
                .evaluate(
                    Rerun.nextToken(prompt.tokens(), start, prompt.grammar()),
                    call.serving().cacheKey())
                .getLast()
                .allowed(),
        Bands.of(manifest, InferenceTier.FULL).margin(),
        codec.vocabulary()::text,
        codec::endsAnswer);
  }

  /** Makes the copy that a rejection needs, so that a full disk cannot leave cheats unjudged. */
  public static void prepare(LocalModel local) {
    if (local.manifest().hasReference()) {
      var _ = Weights.of(local).quantized(EIGHT_BIT);
    }
  }

  private synchronized RerunProcess eightBit() {
    RerunProcess opened = eightBit;
    if (opened == null) {
      opened = weights.quantized(EIGHT_BIT).open(options);
      eightBit = opened;
    }
    return opened;
  }

  /**
   * Hashes the messages and not their tokens, so that every oracle gets a tag without an engine.
   */
  @Override
  public long promptTag(Call call) {
    StringBuilder read = new StringBuilder();
    try {
      ChatRequest request = ChatRequest.parse(call.body(), call.rules().version());
      request.rawPrompt().ifPresent(read::append);
      request.form().tokens().forEach(id -> read.append(id).append(' '));
      request
          .messages()
          .forEach(
              turn -> read.append(turn.role()).append('\n').append(turn.content()).append('\n'));
    } catch (RequestRefused unreadable) {
      return 1;
    }
    return tagOf(read.toString());
  }

  static long tagOf(String read) {
    int tag = ByteBuffer.wrap(Keccak.hashUtf8(read).toArray()).getInt();
    return Math.max(1, Integer.toUnsignedLong(tag));
  }

  @Override
  public void close() {
    model.close();
    Optional.ofNullable(eightBit).ifPresent(RerunProcess::close);
    codec.close();
  }
}
