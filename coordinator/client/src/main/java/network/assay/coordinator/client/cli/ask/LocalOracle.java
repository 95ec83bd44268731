package network.assay.coordinator.client.cli.ask;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.inference.answers.Decision;
import network.assay.oracle.inference.answers.GreedyText;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.chat.PromptCodec;
import network.assay.oracle.models.llama.RerunOptions;

/**
 * Answers questions on this machine with the oracles' code. Only this class needs the optional
 * audit module.
 */
final class LocalOracle implements AutoCloseable {
  private static final int THREADS_MAX = 8;

  /** One key for all questions, so that they share the cached start of the template. */
  private static final Bytes32 CACHE_KEY = Keccak.hashUtf8("dry run");

  private final Auditor auditor;

  private LocalOracle(Auditor auditor) {
    this.auditor = auditor;
  }

  static LocalOracle onLlama(LocalModel model) {
    int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, THREADS_MAX);
    return new LocalOracle(new ChatAuditor(model, RerunOptions.cpu(threads)));
  }

  static LocalOracle onVllm(LocalModel model, ChatServing.Vllm server, Consumer<String> progress) {
    Auditor auditor = new CheckpointAuditor(model, server, progress);
    if (auditor.auditsInOnePass().isPresent()) {
      auditor.close();
      throw new ModelException("--vllm names a reference server, which cannot answer questions.");
    }
    return new LocalOracle(auditor);
  }

  Trial answer(ModelQuestion question) {
    try {
      if (question.kind() == ModelQuestion.Kind.TEXT) {
        return text(new QuestionFormat(question));
      }
      Decision decision = Decision.measured(question, this::tokens);
      List<String> prompts = decision.passes().stream().map(pass -> prompt(pass.format())).toList();
      return new Trial.Value(question, decision, prompts);
    } catch (RequestRefused refused) {
      throw new ModelException("The model cannot read the question. " + refused.getMessage());
    }
  }

  private Trial text(QuestionFormat format) {
    GreedyText greedy = new GreedyText(format, tokens(format).remembering());
    int[] tokens = greedy.generate();
    return new Trial.Text(prompt(format), greedy.check(tokens).orElseThrow(), greedy.isCut(tokens));
  }

  private NextTokens tokens(QuestionFormat format) {
    return NextTokens.of(auditor, format.call(CACHE_KEY));
  }

  /** All that the model reads, with its chat template. */
  private String prompt(QuestionFormat format) {
    int[] prompt = ((PromptCodec) auditor.codec()).prompt(format.call(CACHE_KEY)).tokens();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    IntStream.of(prompt).mapToObj(tokens(format).texts()).forEach(text::writeBytes);
    return text.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    auditor.close();
  }
}
