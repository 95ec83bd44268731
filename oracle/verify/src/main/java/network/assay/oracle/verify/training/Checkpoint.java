package network.assay.oracle.verify.training;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The complete state of a training run after some steps. It is encoded as {@code u32 step ‖ weights
 * ‖ means ‖ squares}, where each array has one float64 per parameter.
 *
 * @param step the number of completed steps
 * @param weights each hidden unit's weights followed by its bias, then those of each class
 * @param means AdamW's moving averages of the gradients
 * @param squares AdamW's moving averages of the squared gradients
 */
@SuppressWarnings("ArrayRecordComponent") // only the trainer modifies the arrays
public record Checkpoint(int step, double[] weights, double[] means, double[] squares) {

  /**
   * Returns the size in bytes of an encoded checkpoint. The job's result is the last checkpoint.
   */
  public static int bytes(TrainingInput.Plan plan) {
    return Integer.BYTES + 3 * Double.BYTES * plan.parameters();
  }

  public byte[] toBytes() {
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + 3 * Double.BYTES * weights.length).putInt(step);
    for (double[] part : new double[][] {weights, means, squares}) {
      for (double value : part) {
        out.putLong(Double.doubleToLongBits(value)); // gives every NaN the same bits
      }
    }
    return out.array();
  }

  public static Checkpoint parse(byte[] bytes, TrainingInput.Plan plan) {
    if (bytes.length != bytes(plan)) {
      throw new ProtocolException("WRONG_LENGTH", bytes(plan), bytes.length);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int step = in.getInt();
    double[][] parts = new double[3][plan.parameters()];
    for (double[] part : parts) {
      for (int i = 0; i < part.length; i++) {
        part[i] = in.getDouble();
      }
    }
    return new Checkpoint(step, parts[0], parts[1], parts[2]);
  }

  /**
   * Returns whether all numbers in this checkpoint are finite. An honest run cannot overflow, even
   * if it diverges: AdamW moves a weight by less than 8 per step and the samples are finite floats,
   * so no sum or square exceeds 1e110.
   */
  public boolean isFinite() {
    return Stream.of(weights, means, squares)
        .flatMapToDouble(Arrays::stream)
        .allMatch(Double::isFinite);
  }

  public Bytes32 leaf() {
    return Merkle.leaf(toBytes());
  }
}
