package network.assay.oracle.verify.training;

import java.util.Arrays;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The input of a training job. It is encoded as {@code u8 1 ‖ u16 features ‖ u16 hidden ‖ u16
 * classes ‖ u16 batch ‖ u32 steps ‖ u32 every ‖ f32 learningRate ‖ f32 weightDecay ‖ seed 32 ‖ u32
 * samples ‖ samples × (features × f32 ‖ u8 label)}.
 */
public final class TrainingInput {
  /** The most model parameters. A checkpoint has three doubles per parameter, so up to 786 kB. */
  public static final int PARAMETERS_MAX = 32_768;

  public static final int SEGMENTS_MAX = 4_096;

  /**
   * The limit on the work between two checkpoints, as parameters × samples. It keeps an oracle's
   * re-run of one such segment to seconds.
   */
  private static final long SEGMENT_WORK_MAX = 1L << 31;

  /** The limit on a job's total work (parameters × samples), so that oracles can re-run it all. */
  public static final long WORK_MAX = 1L << 36;

  private static final int VERSION = 1;
  private static final int FLOAT_BITS_BYTES = 4;

  /**
   * The shape of the network, a perceptron with one hidden layer, and its training settings.
   *
   * @param batch the number of samples per step
   * @param steps the total number of steps
   * @param every the number of steps between checkpoints; the final state is always a checkpoint
   */
  public record Plan(
      int features,
      int hidden,
      int classes,
      int batch,
      int steps,
      int every,
      float learningRate,
      float weightDecay,
      Bytes32 seed) {
    public Plan {
      boolean good =
          features >= 1
              && hidden >= 1
              && classes >= 2
              && classes <= 256
              && batch >= 1
              && steps >= 1
              && every >= 1
              && every <= steps
              && learningRate > 0
              && learningRate <= 1
              && weightDecay >= 0
              && weightDecay <= 1;
      if (!good || parameters(features, hidden, classes) > PARAMETERS_MAX) {
        throw new ProtocolException(
            "WRONG_TRAINING",
            "at most " + PARAMETERS_MAX + " parameters, 2 to 256 classes, 1 ≤ every ≤ steps",
            features + ", " + hidden + ", " + classes + ", " + every + ", " + steps);
      }
      if (Math.ceilDiv(steps, every) > SEGMENTS_MAX
          || (long) every * batch * parameters(features, hidden, classes) > SEGMENT_WORK_MAX) {
        throw new ProtocolException(
            "WRONG_TRAINING",
            "at most " + SEGMENTS_MAX + " segments, each of at most 2^31 parameters × samples",
            every + " steps of " + batch);
      }
      if ((long) steps * batch * parameters(features, hidden, classes) > WORK_MAX) {
        throw new ProtocolException(
            "WRONG_TRAINING",
            "at most 2^36 parameters × samples in all, so that oracles can re-run the job",
            steps + " steps of " + batch + " samples");
      }
    }

    private static long parameters(int features, int hidden, int classes) {
      return (features + 1L) * hidden + (hidden + 1L) * classes;
    }

    public int parameters() {
      return (int) parameters(features, hidden, classes);
    }

    public int segments() {
      return Math.ceilDiv(steps, every);
    }

    /** Returns the job's total work: the number of parameters times the samples in all steps. */
    public long work() {
      return (long) steps * batch * parameters();
    }
  }

  private final Plan plan;
  private final float[][] samples;
  private final int[] labels;

  public TrainingInput(Plan plan, float[][] samples, int[] labels) {
    this.plan = plan;
    this.samples = samples;
    this.labels = labels;
    boolean finite =
        Arrays.stream(samples)
            .allMatch(sample -> {
              boolean good = sample.length == plan.features();
              for (float value : sample) {
                good &= Float.isFinite(value);
              }
              return good;
            });
    boolean known = Arrays.stream(labels).allMatch(l -> l >= 0 && l < plan.classes());
    if (samples.length == 0 || samples.length != labels.length || !finite || !known) {
      throw new ProtocolException(
          "WRONG_TRAINING", "finite samples with known labels", samples.length);
    }
  }

  public static TrainingInput parse(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new ProtocolException("UNKNOWN_VERSION", VERSION, version);
    }
    Plan plan =
        new Plan(
            in.u16(),
            in.u16(),
            in.u16(),
            in.u16(),
            number(in),
            number(in),
            Float.intBitsToFloat((int) in.u32()),
            Float.intBitsToFloat((int) in.u32()),
            in.bytes32());
    int count = number(in);
    int each = plan.features() * FLOAT_BITS_BYTES + 1;
    if ((long) count * each != in.remaining()) {
      throw new ProtocolException(
          "WRONG_LENGTH", count + " samples of " + each + " bytes", in.remaining());
    }
    float[][] samples = new float[count][plan.features()];
    int[] labels = new int[count];
    for (int i = 0; i < count; i++) {
      for (int k = 0; k < plan.features(); k++) {
        samples[i][k] = Float.intBitsToFloat((int) in.u32());
      }
      labels[i] = in.u8();
    }
    return new TrainingInput(plan, samples, labels);
  }

  private static int number(ByteReader in) {
    return (int) Math.min(Integer.MAX_VALUE, in.u32());
  }

  public byte[] toBytes() {
    Bytes out =
        Bytes.start()
            .u8(VERSION)
            .u16(plan.features())
            .u16(plan.hidden())
            .u16(plan.classes())
            .u16(plan.batch())
            .u32(plan.steps())
            .u32(plan.every())
            .f32(plan.learningRate())
            .f32(plan.weightDecay())
            .raw(plan.seed())
            .u32(samples.length);
    for (int i = 0; i < samples.length; i++) {
      for (float value : samples[i]) {
        out.f32(value);
      }
      out.u8(labels[i]);
    }
    return out.toArray();
  }

  public Plan plan() {
    return plan;
  }

  int count() {
    return samples.length;
  }

  float[] sample(int i) {
    return samples[i];
  }

  int label(int i) {
    return labels[i];
  }
}
