package network.assay.oracle.replay;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxValue;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A thread-safe BERT-like ONNX network that maps token ids to its last hidden layer. */
final class OnnxNetwork implements AutoCloseable {
  private final OrtEnvironment environment;
  private final OrtSession session;
  private final Set<String> inputs;

  /**
   * @param onnx the model file's bytes
   * @param options the session options, which the caller must close
   */
  OnnxNetwork(byte[] onnx, OrtSession.SessionOptions options) throws OrtException {
    this.environment =
        OrtEnvironment.getEnvironment(OrtLoggingLevel.ORT_LOGGING_LEVEL_ERROR, "assay");
    this.session = environment.createSession(onnx, options);
    this.inputs = session.getInputNames();
  }

  /**
   * Runs one passage alone, without padding.
   *
   * @return the finite last hidden layer, [tokens][{@link EmbeddingModel#DIMENSIONS}]
   * @throws IllegalStateException if the output has another shape or is not finite
   */
  float[][] lastHidden(int[] tokens) throws OrtException {
    long[] mask = new long[tokens.length];
    Arrays.fill(mask, 1);
    long[] shape = {1, tokens.length};
    long[] ids = Arrays.stream(tokens).asLongStream().toArray();
    try (OnnxTensor idsTensor = OnnxTensor.createTensor(environment, LongBuffer.wrap(ids), shape);
        OnnxTensor maskTensor = OnnxTensor.createTensor(environment, LongBuffer.wrap(mask), shape);
        OnnxTensor typesTensor =
            OnnxTensor.createTensor(environment, LongBuffer.allocate(tokens.length), shape)) {
      Map<String, OnnxTensor> all = new HashMap<>();
      all.put("input_ids", idsTensor);
      all.put("attention_mask", maskTensor);
      all.put("token_type_ids", typesTensor);
      all.keySet().retainAll(inputs);
      try (OrtSession.Result result = session.run(all)) {
        return rows(result.get(0), tokens.length);
      }
    }
  }

  private static float[][] rows(OnnxValue output, int tokens) throws OrtException {
    if (!(output.getValue() instanceof float[][][] batch)
        || batch.length != 1
        || batch[0].length != tokens
        || batch[0][0].length != EmbeddingModel.DIMENSIONS) {
      throw new IllegalStateException(
          "expected [1, "
              + tokens
              + ", "
              + EmbeddingModel.DIMENSIONS
              + "] floats from the network, got "
              + output.getInfo());
    }
    for (float[] row : batch[0]) {
      for (float value : row) {
        if (!Float.isFinite(value)) {
          throw new IllegalStateException("expected finite numbers from the network, got " + value);
        }
      }
    }
    return batch[0];
  }

  @Override
  public void close() throws OrtException {
    session.close();
  }
}
