package network.assay.coordinator.app.pay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.app.orders.OrderRules;
import network.assay.coordinator.app.problem.RefusedException;

/**
 * The computation that a paid request asks for.
 *
 * @param model the model's name in the request
 * @param spec the exact bytes of the job's specification
 * @param passages the number of embeddings; 1 for a chat
 * @param resultKey the key to which the result is encrypted; empty if the coordinator decrypts it
 */
public record Work(
    String model,
    Bytes32 modelHash,
    byte[] spec,
    byte[] input,
    int passages,
    boolean hasLongPassages,
    Grade grade,
    Optional<Bytes32> resultKey) {
  /** The vector length of every built-in embedding model. */
  public static final int DIMENSIONS = AdmissionRules.DIMENSIONS;

  private static final int RESULT_BYTES_MAX = 2 * 1024 * 1024;

  private static final int TEXTS_MAX = AdmissionRules.passagesMax(RESULT_BYTES_MAX);

  private static final Map<String, String> ALIASES =
      Map.of(
          "sentence-transformers/all-MiniLM-L6-v2",
          "all-MiniLM-L6-v2",
          "intfloat/e5-small-v2",
          "e5-small-v2");

  /** Creates a request for one embedding per text. {@code model} is a name or a model hash. */
  public static Work embeddings(String model, List<String> texts) {
    if (texts.size() > TEXTS_MAX) {
      throw RefusedException.malformed(
          "TOO_MANY_TEXTS",
          "This model embeds at most %d texts in one request, but there are %d."
              .formatted(TEXTS_MAX, texts.size()));
    }
    List<String> passages =
        IntStream.range(0, texts.size()).mapToObj(i -> passage(i, texts.get(i))).toList();
    boolean anyLong = passages.stream().anyMatch(Work::isLong);
    return of(Workload.EMBEDDINGS, model, input(passages), passages.size(), anyLong);
  }

  /** Creates a request to answer a conversation. {@code model} is a name or a model hash. */
  public static Work chat(String model, Conversation asked) {
    return of(Workload.CHAT, model, asked.toBytes(), 1, false);
  }

  private static Work of(
      Workload kind, String model, byte[] input, int passages, boolean longPassages) {
    Bytes32 hash = model(model);
    if (Workload.ofModel(hash) != kind) {
      throw RefusedException.malformed(
          "WRONG_MODEL",
          kind == Workload.CHAT
              ? "This is an embedding model. Use POST /v1/embeddings."
              : "This is a chat model. Use POST /v1/chat/completions.");
    }
    JobSpec spec =
        new JobSpec(
                1,
                kind.text(),
                hash,
                ModelNames.precision(hash),
                ContentRoot.of(input),
                input.length,
                RESULT_BYTES_MAX)
            .withLongPassages(longPassages);
    return new Work(
        model,
        hash,
        spec.toBytes(),
        input,
        passages,
        longPassages,
        Grade.SAMPLED,
        Optional.empty());
  }

  /**
   * Creates the work for any fixed-price job.
   *
   * @param key the payer's public key, to which the result is sealed
   */
  public static Work job(byte[] spec, byte[] input, Grade grade, Bytes32 key) {
    JobSpec parsed = JobSpec.parse(spec);
    boolean fits =
        parsed.inputBytes() == input.length && parsed.inputRoot().equals(ContentRoot.of(input));
    if (!fits) {
      throw RefusedException.malformed(
          "INPUT_ROOT_MISMATCH",
          "The specification declares %d bytes with root %s, but the input has %d with %s."
              .formatted(
                  parsed.inputBytes(), parsed.inputRoot(), input.length, ContentRoot.of(input)));
    }
    OrderRules.admit(AdmissionRules.check(parsed, input));
    if (parsed.replicas().isPresent() || parsed.container().filter(c -> c.gpus() > 0).isPresent()) {
      throw RefusedException.malformed(
          "NOT_SOLD_SO", "This endpoint does not sell replicated or GPU containers. Use the SDK.");
    }
    return new Work(
        "",
        parsed.model(),
        spec,
        input,
        Passages.PASSAGES_MAX,
        parsed.longPassages(),
        grade,
        Optional.of(key));
  }

  /**
   * Checks that a device's plaintext has the form of a result of this request.
   *
   * @throws RefusedException WRONG_RESULT if it does not
   */
  public void requireResult(byte[] plaintext) {
    try {
      if (Workload.ofModel(modelHash) == Workload.CHAT) {
        var _ = ChatAnswer.parse(plaintext);
      } else {
        requireEmbeddings(EmbeddingLeaves.readPlaintext(plaintext));
      }
    } catch (ProtocolException e) {
      throw RefusedException.unavailable(
          "WRONG_RESULT", "The device sent a malformed result: " + e.getMessage());
    }
  }

  private void requireEmbeddings(float[][] vectors) {
    if (vectors.length != passages) {
      throw new ProtocolException("WRONG_COUNT", passages + " embeddings", vectors.length);
    }
    for (float[] vector : vectors) {
      for (float value : vector) {
        if (!Float.isFinite(value)) {
          throw new ProtocolException("NOT_FINITE", "finite numbers", value);
        }
      }
    }
  }

  /** Resolves a model's name, alias or hexadecimal hash to its hash. */
  public static Bytes32 model(String nameOrHash) {
    if (nameOrHash.startsWith("0x")) {
      return Bytes32.fromHex(nameOrHash);
    }
    return ModelNames.find(ALIASES.getOrDefault(nameOrHash, nameOrHash))
        .orElseThrow(() ->
            RefusedException.notFound(
                "UNKNOWN_MODEL",
                "No model has this name. GET /v1/models lists the models on offer; the built-in ones are "
                    + ModelNames.all()
                    + "."));
  }

  /** Converts a text to one passage. Long texts are truncated, as the model reads 256 tokens. */
  private static String passage(int index, String text) {
    String passage = Passages.asOne(text, Passages.LONG_PASSAGE_CODE_POINTS_MAX);
    if (passage.isEmpty()) {
      throw RefusedException.malformed(
          "WRONG_INPUT", "Input %d is empty or blank.".formatted(index));
    }
    return passage;
  }

  private static boolean isLong(String passage) {
    return passage.codePointCount(0, passage.length()) > Passages.PASSAGE_CODE_POINTS_MAX;
  }

  private static byte[] input(List<String> passages) {
    byte[] input = String.join("\n\n", passages).getBytes(UTF_8);
    if (input.length > Passages.INPUT_BYTES_MAX) {
      throw RefusedException.tooLarge(
          "One request takes at most %d bytes of text, but this one has %d. Use smaller batches."
              .formatted(Passages.INPUT_BYTES_MAX, input.length));
    }
    return input;
  }
}
