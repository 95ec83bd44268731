package network.assay.oracle.models.llama;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;
import org.jspecify.annotations.Nullable;

/**
 * The child process that holds libllama, so that a native crash never ends an oracle. It reads
 * {@link Rerun}s from its standard input and writes {@link Prediction}s.
 */
public final class RerunWorker {
  private static final int BATCH_TOKENS = 512;

  // Below 32 tokens llama.cpp multiplies quantised values, as in generation, and does not use BLAS.
  private static final int STEPWISE_ANSWER_TOKENS = 8;
  private static final int STEPWISE_PROMPT_TOKENS = 200;

  private static final int BATCH_TOKEN_FIELD = 1;
  private static final int BATCH_OUTPUT_FIELD = 6;

  private final Libllama llama;
  private final MemorySegment model;
  private final MemorySegment vocabulary;
  private final int threads;
  private final float[] row;
  private MemorySegment context = MemorySegment.NULL;
  private int contextTokens;

  /** The tokens whose state the context holds. */
  private int[] evaluated = new int[0];

  /** The size of the KV cache for a re-run, and whether the re-run may use what is in it. */
  record Cache(int contextTokens, boolean reuses) {
    void write(DataOutputStream out) throws IOException {
      out.writeInt(contextTokens);
      out.writeBoolean(reuses);
    }

    static Cache read(DataInputStream in) throws IOException {
      return new Cache(in.readInt(), in.readBoolean());
    }
  }

  private RerunWorker(
      Path library, Path backends, Path weights, int threads, boolean gpu, List<String> devices) {
    this.llama = new Libllama(library);
    this.model = llama.loadModel(weights, backends, gpu, devices);
    this.vocabulary = llama.pointer("llama_model_get_vocab", model);
    this.row = new float[(int) llama.number("llama_vocab_n_tokens", vocabulary)];
    this.threads = threads;
  }

  /**
   * Takes the library, the folder of its backends, the weights, the threads, whether to use GPUs,
   * and optionally which.
   */
  @SuppressWarnings("SystemOut")
  public static void main(String[] args) {
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)))) {
      RerunWorker worker =
          new RerunWorker(
              Path.of(args[0]),
              Path.of(args[1]),
              Path.of(args[2]),
              Integer.parseInt(args[3]),
              Boolean.parseBoolean(args[4]),
              List.of(args).subList(5, args.length));
      worker.serve(new DataInputStream(System.in), out);
    } catch (IOException | RuntimeException failure) {
      System.err.println(failure.getMessage());
    }
  }

  /** Ends with an exception when the parent closes the pipe or dies. */
  private void serve(DataInputStream in, DataOutputStream out) throws IOException {
    while (true) {
      List<Prediction> predictions = evaluate(Rerun.read(in), Cache.read(in));
      out.writeInt(predictions.size());
      for (Prediction prediction : predictions) {
        prediction.write(out);
      }
      out.flush();
    }
  }

  private List<Prediction> evaluate(Rerun rerun, Cache cache) {
    int kept = keepPrefix(rerun, cache);
    int[] tokens = IntStream.range(0, rerun.length()).map(rerun::token).toArray();
    List<Prediction> predictions = new ArrayList<>();
    int firstOutput = rerun.prompt().length - 1;
    try (GrammarMask grammar =
        rerun.grammar().isEmpty() ? null : new GrammarMask(llama, vocabulary, rerun.grammar())) {
      if (grammar != null) {
        int promptEnd = rerun.prompt().length;
        Arrays.stream(tokens, promptEnd - rerun.answered(), promptEnd).forEach(grammar::accept);
      }
      for (int start = kept; start < rerun.length() - 1; start = batchEnd(rerun, start)) {
        int end = batchEnd(rerun, start);
        decode(rerun, start, end);
        evaluated = Arrays.copyOf(tokens, end);
        for (int position = Math.max(start, firstOutput); position < end; position++) {
          Prediction prediction = predict(position - start, rerun, predictions.size(), grammar);
          predictions.add(prediction);
          if (prediction.delivered() == Float.NEGATIVE_INFINITY) {
            return predictions;
          }
        }
      }
    }
    return predictions;
  }

  private static int batchEnd(Rerun rerun, int start) {
    int firstOutput = rerun.prompt().length - 1;
    if (rerun.stepwise() && start < firstOutput) {
      return Math.min(start + STEPWISE_PROMPT_TOKENS, firstOutput);
    }
    int size = rerun.stepwise() ? STEPWISE_ANSWER_TOKENS : BATCH_TOKENS;
    return Math.min(start + size, rerun.length() - 1);
  }

  /**
   * Leaves in the context what it shares with the prompt, and returns its length. The prompt's last
   * token is always read again, because its logits are needed.
   */
  private int keepPrefix(Rerun rerun, Cache cache) {
    if (cache.reuses() && cache.contextTokens() == contextTokens) {
      int mismatch = Arrays.mismatch(evaluated, rerun.prompt());
      int shared = Math.min(mismatch < 0 ? evaluated.length : mismatch, rerun.prompt().length - 1);
      MemorySegment memory = llama.pointer("llama_get_memory", context);
      // A recurrent model cannot go back, and a sliding window may have dropped the start.
      if (Objects.equals(llama.call("llama_memory_seq_rm", memory, 0, shared, -1), true)
          && llama.number("llama_memory_seq_pos_min", memory, 0) == 0) {
        return shared;
      }
    }
    resetContext(cache.contextTokens());
    return 0;
  }

  /** The KV cache is sized for the response at hand, not for the model's whole context. */
  private void resetContext(int needed) {
    if (needed == contextTokens) {
      llama.call("llama_memory_clear", llama.pointer("llama_get_memory", context), false);
      return;
    }
    llama.call("llama_free", context);
    context = llama.newContext(model, needed, BATCH_TOKENS, threads);
    contextTokens = needed;
  }

  private void decode(Rerun rerun, int start, int end) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment tokens = arena.allocate(JAVA_INT, end - start);
      MemorySegment outputs = arena.allocate(JAVA_BYTE, end - start);
      for (int position = start; position < end; position++) {
        boolean predictsAnswer = position >= rerun.prompt().length - 1;
        tokens.setAtIndex(JAVA_INT, position - start, rerun.token(position));
        outputs.setAtIndex(JAVA_BYTE, position - start, (byte) (predictsAnswer ? 1 : 0));
      }
      MemorySegment batch = arena.allocate(Libllama.BATCH);
      batch.set(JAVA_INT, 0, end - start);
      batch.setAtIndex(ADDRESS, BATCH_TOKEN_FIELD, tokens);
      batch.setAtIndex(ADDRESS, BATCH_OUTPUT_FIELD, outputs);
      long status = llama.number("llama_decode", context, batch);
      if (status != 0) {
        throw new IllegalStateException("llama_decode failed with status " + status + ".");
      }
    }
  }

  @SuppressWarnings("restricted")
  private Prediction predict(
      int batchIndex, Rerun rerun, int position, @Nullable GrammarMask grammar) {
    MemorySegment logits =
        llama.pointer("llama_get_logits_ith", context, batchIndex).reinterpret(4L * row.length);
    MemorySegment.copy(logits, JAVA_FLOAT, 0, row, 0, row.length);
    int delivered = rerun.answer()[position];
    // The mask changes the row, so the penalties are applied first.
    Prediction prediction =
        rerun.penalties().isNeutral()
            ? top(row, delivered, grammar)
            : top(
                    rerun.penalties().apply(row, rerun.prompt(), rerun.answer(), position),
                    delivered,
                    grammar)
                .from(top(row, delivered, grammar));
    if (grammar != null && prediction.delivered() != Float.NEGATIVE_INFINITY) {
      grammar.accept(delivered);
    }
    return prediction;
  }

  private static Prediction top(float[] row, int delivered, @Nullable GrammarMask grammar) {
    TopLogits all = TopLogits.of(row, Prediction.TOKENS);
    if (grammar == null) {
      return new Prediction(all, all, row[delivered]);
    }
    grammar.apply(row, all, delivered);

    return new Prediction(all, TopLogits.of(row, Prediction.TOKENS), row[delivered]);
  }
}
