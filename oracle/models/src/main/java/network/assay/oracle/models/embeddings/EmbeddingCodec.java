package network.assay.oracle.models.embeddings;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.oracle.inference.embeddings.EmbeddingRequest;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ParsedRequests;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.embeddings.convert.Settings;
import network.assay.oracle.verify.Finding;

/** Parses embedding requests and checks answers. The transcript is each input's token count. */
public final class EmbeddingCodec implements RequestCodec {
  private final Settings settings;
  private final TextTokenizer tokenizer;
  private final TokenArrays tokenArrays;
  private final ParsedRequests<List<int[]>> parsed = new ParsedRequests<>();

  EmbeddingCodec(LocalModel model) {
    this.settings = Settings.of(model.manifest());
    this.tokenizer = new TextTokenizer(model, settings);
    this.tokenArrays = new TokenArrays(tokenizer, settings.vocabulary());
  }

  /** The ids that the model reads for each input of a valid request. */
  public List<int[]> tokenize(byte[] requestBody) {
    return parsed.get(requestBody, this::parse);
  }

  private List<int[]> parse(byte[] requestBody) {
    EmbeddingRequest request = EmbeddingRequest.parse(requestBody);
    requireFit(request);
    List<int[]> inputs =
        request.texts().isEmpty()
            ? tokenArrays.read(request.tokenArrays(), request.tokenEncoding())
            : request.texts().stream().map(tokenizer::encode).toList();
    for (int i = 0; i < inputs.size(); i++) {
      int[] ids = inputs.get(i);
      if (ids.length == 0 || Arrays.stream(ids).anyMatch(id -> id >= settings.vocabulary())) {
        throw EmbeddingRequest.invalidInput(
            i, "has no tokens, or a token that the model has no weights for.");
      }
    }
    return inputs;
  }

  private void requireFit(EmbeddingRequest request) {
    int dimensions = settings.dimensions();
    if (request.dimensions().orElse(dimensions) != dimensions) {
      throw RequestRefused.invalid(
          EmbeddingRequest.DIMENSIONS,
          "This model's vectors have %d dimensions. Leave out dimensions, or set it to %d."
              .formatted(dimensions, dimensions));
    }
    int inputsMax = Answer.BYTES_MAX / (dimensions * Float.BYTES + Integer.BYTES);
    if (request.count() > inputsMax) {
      throw RequestRefused.invalid(
          EmbeddingRequest.INPUT,
          "The request has %d inputs. Send at most %d at a time to this model."
              .formatted(request.count(), inputsMax));
    }
  }

  public static Answer answer(List<int[]> inputs, float[][] vectors) {
    return new Answer(Vectors.encode(vectors), transcript(inputs), usage(inputs));
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    return usage(tokenize(requestBody));
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return check(
        call, answer, inputs -> Finding.accepted("The token counts and sizes match the request."));
  }

  /** Runs the exact checks and, if they hold, a further check of the tokenised inputs. */
  public Finding check(Call call, Answer answer, Function<List<int[]>, Finding> further) {
    Usage recorded = recordedUsage(answer.transcript());
    if (!recorded.equals(answer.usage())) {
      return Finding.rejected(WRONG_COUNTS, describe(answer.usage()), describe(recorded));
    }
    try {
      List<int[]> inputs = tokenize(call.body());
      if (!Arrays.equals(answer.transcript(), transcript(inputs))) {
        return Finding.rejected(
            "WRONG_TOKENS", describe(recorded), describe(usage(inputs)) + ", counted by input");
      }
      return malformed(answer.output(), inputs.size()).orElseGet(() -> further.apply(inputs));
    } catch (RequestRefused refused) {
      return Finding.rejected("INVALID_REQUEST", "an answer", "a refusal: " + refused.getMessage());
    } catch (ModelException e) {
      return Finding.inconclusive(String.valueOf(e.getMessage()));
    }
  }

  private Optional<Finding> malformed(byte[] output, int count) {
    int bytes = count * settings.dimensions() * Float.BYTES;
    if (output.length != bytes) {
      return Optional.of(
          Finding.rejected("WRONG_SIZE", output.length + " bytes", bytes + " bytes"));
    }
    return IntStream.range(0, count)
        .filter(i -> !Vectors.isFinite(Vectors.decode(output, i, settings.dimensions())))
        .mapToObj(
            i -> Finding.rejected("NOT_FINITE", "NaN or infinity in vector " + i, "finite numbers"))
        .findFirst();
  }

  private static Usage usage(List<int[]> inputs) {
    return new Usage(inputs.stream().mapToLong(ids -> ids.length).sum(), 0);
  }

  private static byte[] transcript(List<int[]> inputs) {
    ByteBuffer counts = ByteBuffer.allocate(inputs.size() * Integer.BYTES);
    inputs.forEach(ids -> counts.putInt(ids.length));
    return counts.array();
  }

  private static Usage recordedUsage(byte[] transcript) {
    IntBuffer counts = ByteBuffer.wrap(transcript).asIntBuffer();
    long tokens = 0;
    while (counts.hasRemaining()) {
      tokens += Integer.toUnsignedLong(counts.get());
    }
    return new Usage(tokens, 0);
  }

  private static String describe(Usage usage) {
    return usage.inputTokens() + " input and " + usage.outputTokens() + " output tokens";
  }

  @Override
  public void close() {
    tokenizer.close();
  }
}
