package network.assay.testchain.bench.work;

import ai.onnxruntime.OnnxJavaType;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.Map;
import java.util.Random;
import network.assay.agent.gpu.matrix.OnnxMatMul;

/**
 * The baseline for CPU provers: ONNX Runtime's exact product of two matrices of 8-bit integers,
 * with one thread per core.
 */
final class OnnxProduct implements AutoCloseable {
  private static final OrtEnvironment ENVIRONMENT =
      OrtEnvironment.getEnvironment(OrtLoggingLevel.ORT_LOGGING_LEVEL_ERROR, "assay");

  static final String VERSION = ENVIRONMENT.getVersion();
  static final String NAME = "ONNX Runtime " + VERSION;

  private final int n;
  private final OrtSession session;
  private final OnnxTensor a;
  private final OnnxTensor b;
  private final OnnxTensor zero;
  private final IntBuffer entries;
  private final OnnxTensor c;
  private final int firstEntry;

  /** Creates random matrices with 4-bit entries, like those of a GPU challenge. */
  OnnxProduct(int n) throws OrtException {
    this.n = n;
    Random random = new Random(n);
    ByteBuffer left = ByteBuffer.allocateDirect(n * n);
    ByteBuffer right = ByteBuffer.allocateDirect(n * n);
    for (int i = 0; i < n * n; i++) {
      left.put(i, (byte) random.nextInt(16));
      right.put(i, (byte) (random.nextInt(16) - 8));
    }
    int sum = 0;
    for (int k = 0; k < n; k++) {
      sum += left.get(k) * right.get(k * n);
    }
    this.firstEntry = sum;
    try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {
      options.setIntraOpNumThreads(Runtime.getRuntime().availableProcessors());
      this.session = ENVIRONMENT.createSession(OnnxMatMul.model(), options);
    }
    long[] shape = {n, n};
    this.a = OnnxTensor.createTensor(ENVIRONMENT, left, shape, OnnxJavaType.UINT8);
    this.b = OnnxTensor.createTensor(ENVIRONMENT, right, shape, OnnxJavaType.INT8);
    this.entries =
        ByteBuffer.allocateDirect(n * n * Integer.BYTES)
            .order(ByteOrder.nativeOrder())
            .asIntBuffer();
    this.c = OnnxTensor.createTensor(ENVIRONMENT, entries, shape);
    this.zero =
        OnnxTensor.createTensor(
            ENVIRONMENT, ByteBuffer.allocateDirect(1), new long[0], OnnxJavaType.UINT8);
  }

  /** Computes the product once, and verifies its first entry. */
  void multiply() {
    try {
      session.run(Map.of("a", a, "b", b, "zero", zero), Map.of("c", c)).close();
      int got = entries.get(0);
      if (got != firstEntry) {
        throw new IllegalStateException("expected " + firstEntry + " first, got " + got);
      }
    } catch (OrtException e) {
      throw new IllegalStateException(NAME + " cannot multiply " + n + " rows", e);
    }
  }

  @Override
  public void close() throws OrtException {
    a.close();
    b.close();
    zero.close();
    c.close();
    session.close();
  }
}
