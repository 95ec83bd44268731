package network.assay.oracle.replay;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxTensorLike;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.TensorInfo;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * A thread-safe decoder in ONNX Runtime, in Hugging Face Optimum's {@code
 * text-generation-with-past} format. Inputs are input_ids, attention_mask, position_ids and
 * past_key_values.N.key and .value. Outputs are logits and present.N.key and .value.
 */
final class DecoderNetwork implements AutoCloseable {
  /**
   * The most tokens per ONNX call. A call's memory use is proportional to this number multiplied by
   * the context length.
   */
  private static final int TOKENS_AT_ONCE = 128;

  private static final String PAST = "past_key_values.";
  private static final String PRESENT = "present.";

  private final OrtEnvironment environment;
  private final OrtSession session;

  /** The shapes of the empty key-value cache, by input name. */
  private final Map<String, long[]> begin = new HashMap<>();

  /**
   * @param onnx the model file's bytes
   * @param options the session options, which the caller must close
   */
  DecoderNetwork(byte[] onnx, OrtSession.SessionOptions options) throws OrtException {
    environment = OrtEnvironment.getEnvironment(OrtLoggingLevel.ORT_LOGGING_LEVEL_ERROR, "assay");
    session = environment.createSession(onnx, options);
    for (NodeInfo input : session.getInputInfo().values()) {
      if (input.getName().startsWith(PAST) && input.getInfo() instanceof TensorInfo tensor) {
        long[] shape = tensor.getShape(); // [batch, heads, tokens, head width]
        begin.put(input.getName(), new long[] {1, shape[1], 0, shape[3]});
      }
    }
  }

  /** Receives the model's scores (logits) for the next token, after each input token. */
  @FunctionalInterface
  interface Logits {
    void after(int token, float[] logits);
  }

  /** One sequence and its key-value cache. Not thread-safe. Close it before the network. */
  final class Reading implements AutoCloseable {
    private final Map<String, OnnxTensor> past = new HashMap<>();
    private int length;

    private Reading() throws OrtException {
      for (Map.Entry<String, long[]> each : begin.entrySet()) {
        past.put(
            each.getKey(),
            OnnxTensor.createTensor(environment, FloatBuffer.allocate(0), each.getValue()));
      }
    }

    /**
     * Appends these tokens to the sequence and evaluates them.
     *
     * @param logits is called for each token, with its index in {@code tokens}
     */
    void read(int[] tokens, Logits logits) throws OrtException {
      for (int from = 0; from < tokens.length; from += TOKENS_AT_ONCE) {
        int to = Math.min(tokens.length, from + TOKENS_AT_ONCE);
        step(Arrays.copyOfRange(tokens, from, to), from, logits);
      }
    }

    private void step(int[] tokens, int from, Logits logits) throws OrtException {
      int after = length + tokens.length;
      long[] mask = new long[after];
      Arrays.fill(mask, 1);
      Map<String, OnnxTensorLike> inputs = new HashMap<>(past);
      try (OnnxTensor ids = row(Arrays.stream(tokens).asLongStream().toArray());
          OnnxTensor seen = row(mask);
          OnnxTensor places = row(LongStream.range(length, after).toArray())) {
        inputs.put("input_ids", ids);
        inputs.put("attention_mask", seen);
        inputs.put("position_ids", places);
        take(session.run(inputs), tokens.length, from, logits);
      }
      length = after;
    }

    private OnnxTensor row(long[] values) throws OrtException {
      return OnnxTensor.createTensor(
          environment, LongBuffer.wrap(values), new long[] {1, values.length});
    }

    /**
     * Keeps the result's key-value cache for the next call, and passes its logits to the callback.
     */
    private void take(OrtSession.Result result, int tokens, int from, Logits logits) {
      close();
      for (String name : begin.keySet()) {
        past.put(name, output(result, PRESENT + name.substring(PAST.length())));
      }
      try (OnnxTensor all = output(result, "logits")) {
        emit(all.getFloatBuffer(), tokens, from, logits);
      }
    }

    private static OnnxTensor output(OrtSession.Result result, String name) {
      if (result.get(name).orElse(null) instanceof OnnxTensor tensor) {
        return tensor;
      }
      throw new IllegalStateException("expected " + name + " from the network, got nothing");
    }

    private static void emit(FloatBuffer all, int tokens, int from, Logits logits) {
      float[] each = new float[all.remaining() / tokens];
      for (int token = 0; token < tokens; token++) {
        all.get(each);
        for (float logit : each) {
          if (!Float.isFinite(logit)) {
            throw new IllegalStateException(
                "expected finite numbers from the network, got " + logit);
          }
        }
        logits.after(from + token, each);
      }
    }

    @Override
    public void close() {
      past.values().forEach(OnnxTensor::close);
      past.clear();
    }
  }

  Reading begin() throws OrtException {
    return new Reading();
  }

  @Override
  public void close() throws OrtException {
    session.close();
  }
}
