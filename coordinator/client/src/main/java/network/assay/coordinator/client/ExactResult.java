package network.assay.coordinator.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.oracle.verify.training.Checkpoint;
import network.assay.oracle.verify.training.TrainingInput;

/**
 * The result of a bit-exact workload together with its input, which is enough to verify it and to
 * export it for NumPy.
 *
 * @param kind MATRIX or TRAINING
 */
// Array components are safe: instances are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record ExactResult(Workload kind, byte[] input, byte[] plaintext) {

  /** Parses the result of a MATRIX job. */
  public MatrixResult product() {
    return MatrixResult.parse(plaintext, input.length);
  }

  public String suffix() {
    if (kind == Workload.TRAINING) {
      return ".npz";
    }
    return MatrixInput.parse(input).isGiven() ? ".npy" : ".json";
  }

  /**
   * Encodes the result as a file: {@code .npy} for a product of the consumer's own matrices, JSON
   * with each round's Merkle root for generated matrices, and {@code .npz} for a trained network.
   */
  public byte[] toFile() {
    return switch (suffix()) {
      case ".npz" -> network();
      case ".npy" -> NpyWriter.of(product().product());
      default ->
          CoordinatorApi.JSON.writeValueAsBytes(
              product().roots().stream().map(Bytes32::hex).toList());
    };
  }

  /** Encodes the weights as an .npz archive, named as in docs/reference/job-spec.md. */
  private byte[] network() {
    TrainingInput.Plan plan = TrainingInput.parse(input).plan();
    double[] weights = Checkpoint.parse(plaintext, plan).weights();
    int second = (plan.features() + 1) * plan.hidden();
    Map<String, byte[]> arrays = new LinkedHashMap<>();
    layer(arrays, "hidden", Arrays.copyOf(weights, second), plan.features());
    layer(arrays, "class", Arrays.copyOfRange(weights, second, weights.length), plan.hidden());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Map.Entry<String, byte[]> array : arrays.entrySet()) {
        zip.putNextEntry(new ZipEntry(array.getKey() + ".npy"));
        zip.write(array.getValue());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return out.toByteArray();
  }

  /** Splits a layer into weights and biases. Each neuron's weights are followed by its bias. */
  private static void layer(Map<String, byte[]> arrays, String name, double[] both, int inputs) {
    int units = both.length / (inputs + 1);
    double[] weights = new double[units * inputs];
    double[] biases = new double[units];
    for (int unit = 0; unit < units; unit++) {
      System.arraycopy(both, unit * (inputs + 1), weights, unit * inputs, inputs);
      biases[unit] = both[unit * (inputs + 1) + inputs];
    }
    arrays.put(name + "_weights", NpyWriter.of(weights, units, inputs));
    arrays.put(name + "_bias", NpyWriter.of(biases, units));
  }
}
