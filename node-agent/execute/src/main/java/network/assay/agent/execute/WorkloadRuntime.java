package network.assay.agent.execute;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;

/** Runs the built-in workloads, such as embeddings and matrix products. */
public interface WorkloadRuntime {

  /** Returns the registry hashes of the models that are ready to run. */
  List<Bytes32> models();

  /** Returns the subset of {@link #models} that runs on the CPU. */
  default List<Bytes32> cpuModels() {
    return models();
  }

  boolean supports(JobSpec spec);

  /**
   * Returns the size of the work for this input, without running it.
   *
   * @throws WorkRefusedException if the input is invalid for this workload
   */
  WorkPlan plan(JobSpec spec, byte[] input) throws WorkRefusedException;

  /**
   * Runs the input's units (parts that can be re-run) in order from {@code firstUnit}. Each result
   * goes to the sink before the next unit starts. An interrupt takes effect between units.
   *
   * @throws WorkRefusedException if the work cannot be done
   */
  void run(JobSpec spec, byte[] input, int firstUnit, UnitSink sink)
      throws WorkRefusedException, InterruptedException;

  default Optional<Multiplier> multiplier() {
    return Optional.empty();
  }

  /**
   * Generates a deterministic answer to a conversation.
   *
   * @throws WorkRefusedException if this runtime does not serve the model for chat
   */
  default ChatAnswer answer(Bytes32 model, Conversation asked) throws WorkRefusedException {
    throw new WorkRefusedException(model + " is not a chat model.");
  }

  @FunctionalInterface
  interface UnitSink {
    void accept(UnitWork unit);
  }

  /**
   * The output of one unit of work.
   *
   * @param rows one vector per token, each as long as the embedding
   */
  @SuppressWarnings("ArrayRecordComponent") // The arrays are large buffers that are never compared.
  record UnitWork(int unit, float[][] rows, float[] embedding) {
    public UnitWork {
      if (unit < 0 || rows.length == 0 || embedding.length == 0) {
        throw new IllegalArgumentException(
            "expected a unit ≥ 0 with rows and an embedding, got unit "
                + unit
                + " with "
                + rows.length
                + " rows");
      }
      for (float[] row : rows) {
        if (row.length != embedding.length) {
          throw new IllegalArgumentException(
              "expected rows of " + embedding.length + " numbers, got " + row.length);
        }
      }
    }
  }

  /**
   * The size of the work for one input.
   *
   * @param dim the length of a row and of an embedding
   */
  record WorkPlan(int units, int dim) {
    /** Returns the sealed result's size: header, vectors, and HPKE's encapsulated key and tag. */
    public long sealedBytes() {
      return 8 + 4L * units * dim + 32 + 16;
    }
  }

  /** Thrown for an invalid input or job. The message gives the actual and expected values. */
  final class WorkRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public WorkRefusedException(String message) {
      super(message);
    }

    public WorkRefusedException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
