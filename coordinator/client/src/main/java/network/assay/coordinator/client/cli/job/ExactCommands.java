package network.assay.coordinator.client.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.order.OrderAndWait;
import network.assay.coordinator.client.cli.request.HardwareOptions;
import network.assay.coordinator.client.cli.request.RequestOptions;
import network.assay.coordinator.client.numpy.Npy;
import network.assay.oracle.verify.training.TrainingInput;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job multiply} and {@code train}: the bit-exact workloads. */
final class ExactCommands {
  private ExactCommands() {}

  static final class Terms {
    @Option(
        names = "--max-price",
        required = true,
        paramLabel = "AMOUNT",
        description = "Maximum price in dollars, such as 0.50.")
    private String maxPrice = "";

    @Option(
        names = "--class",
        paramLabel = "NAME",
        description = "Device class, by name or hash. Default: any.")
    private @Nullable String deviceClass;

    @Mixin private HardwareOptions hardware = new HardwareOptions();

    JobRequest request(Workload kind, byte[] input) {
      return JobRequest.of(kind, input, Dollars.toBaseUnits(maxPrice))
          .onClass(RequestOptions.classHash(deviceClass))
          .on(hardware.toWish());
    }
  }

  /** {@code assay job multiply}: orders the product of two matrices of small integers. */
  @Command(
      name = "multiply",
      mixinStandardHelpOptions = true,
      description = {
        "Buy the exact product of two matrices of integers from -8 to 7. Oracles verify a"
            + " random sample of rows.",
        "Reads and writes NumPy .npy files with up to 512 rows and columns."
      })
  static final class Multiply implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();
    @Mixin private Terms terms = new Terms();
    @Mixin private OrderAndWait errand = new OrderAndWait();

    @Parameters(index = "0", paramLabel = "A", description = "The left matrix, as a .npy file.")
    private Path left = Path.of("A.npy");

    @Parameters(index = "1", paramLabel = "B", description = "The right matrix, as a .npy file.")
    private Path right = Path.of("B.npy");

    @Override
    public Integer call() throws IOException {
      MatrixOperands factors = MatrixOperands.of(Npy.read(left), Npy.read(right));
      return errand.run(
          spec,
          options,
          terms.request(Workload.MATRIX, factors.input().toBytes()),
          (result, folder, name, summary) -> keep(factors, result, folder, name, summary));
    }

    /** Writes the product and recomputes every entry, because the oracles check only a sample. */
    private static Path keep(
        MatrixOperands factors,
        DecryptedResult result,
        Path folder,
        String name,
        Map<String, Object> summary)
        throws IOException {
      MatrixResult product = result.exact().orElseThrow().product();
      Path file =
          Files.write(folder.resolve(name + ".npy"), Npy.of(factors.cut(product.product())));
      Optional<MatrixResult.Wrong> wrong = product.firstWrong(factors.input());
      if (wrong.isPresent()) {
        throw new ConsumerException(
            "WRONG_PRODUCT",
            "Entry (%d, %d) of %s is %d, but should be %d. Prove it within the challenge window: assay job doubt ORDER --rpc URL"
                .formatted(
                    wrong.get().i(), wrong.get().j(), file, wrong.get().got(), wrong.get().want()));
      }
      summary.put("shape", factors.rows() + "×" + factors.columns());
      return file;
    }
  }

  /** {@code assay job train}: orders the training of a small classifier on the given samples. */
  @Command(
      name = "train",
      mixinStandardHelpOptions = true,
      description = {
        "Buy the training of a classifier with one hidden layer. Oracles re-run sampled "
            + "segments bit for bit.",
        "Reads NumPy .npy files and writes the weights as .npz."
      })
  static final class Train implements Callable<Integer> {
    private static final int SEGMENTS = 16;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();
    @Mixin private Terms terms = new Terms();
    @Mixin private OrderAndWait errand = new OrderAndWait();

    @Parameters(
        index = "0",
        paramLabel = "SAMPLES",
        description = "A .npy file with one row of numbers for each sample.")
    private Path samples = Path.of("samples.npy");

    @Parameters(
        index = "1",
        paramLabel = "LABELS",
        description = "A .npy file with each sample's class, counted from 0.")
    private Path labels = Path.of("labels.npy");

    @Option(
        names = "--hidden",
        paramLabel = "UNITS",
        defaultValue = "16",
        description = "Size of the hidden layer. Default: ${DEFAULT-VALUE}.")
    private int hidden;

    @Option(
        names = "--steps",
        defaultValue = "1000",
        description = "Number of AdamW steps. Default: ${DEFAULT-VALUE}.")
    private int steps;

    @Option(
        names = "--batch",
        paramLabel = "SAMPLES",
        defaultValue = "32",
        description = "Batch size. Default: ${DEFAULT-VALUE}.")
    private int batch;

    @Option(
        names = "--every",
        paramLabel = "STEPS",
        defaultValue = "0",
        description = "Checkpoint interval. Default: one sixteenth of the steps.")
    private int every;

    @Option(
        names = "--learning-rate",
        defaultValue = "0.01",
        description = "Learning rate. Default: ${DEFAULT-VALUE}.")
    private float learningRate;

    @Option(
        names = "--weight-decay",
        defaultValue = "0",
        description = "Weight decay. Default: ${DEFAULT-VALUE}.")
    private float weightDecay;

    @Option(
        names = "--seed",
        paramLabel = "TEXT",
        defaultValue = "",
        description = "Random seed. The same seed gives identical weights.")
    private String seed = "";

    @Override
    public Integer call() throws IOException {
      byte[] input = input(Npy.read(samples), Npy.read(labels)).toBytes();
      if (input.length > EvidenceBundle.INPUT_BYTES_MAX) {
        throw new ConsumerException(
            "INPUT_SIZE",
            "The samples and labels take %d bytes (4 per number, 1 per label), but the limit is %d."
                .formatted(input.length, EvidenceBundle.INPUT_BYTES_MAX));
      }
      return errand.run(
          spec,
          options,
          terms.request(Workload.TRAINING, input),
          (result, folder, name, summary) -> result.write(folder, name));
    }

    private TrainingInput input(Npy data, Npy named) {
      long[] classes = named.integers();
      if (classes.length != data.rows()) {
        throw new ConsumerException(
            "WRONG_SHAPE",
            "Each of the %d samples needs one label, but there are %d labels."
                .formatted(data.rows(), classes.length));
      }
      long most = Arrays.stream(classes).max().orElseThrow();
      if (most > 255 || Arrays.stream(classes).min().orElseThrow() < 0) {
        throw new ConsumerException(
            "OUT_OF_RANGE", "Labels must be from 0 to 255, but one is " + most + ".");
      }
      float[][] rows = new float[data.rows()][data.columns()];
      for (int i = 0; i < rows.length; i++) {
        for (int k = 0; k < rows[i].length; k++) {
          rows[i][k] = data.real(i, k);
        }
      }
      TrainingInput.Plan plan =
          new TrainingInput.Plan(
              data.columns(),
              hidden,
              (int) Math.max(2, most + 1),
              batch,
              steps,
              every == 0 ? Math.max(1, Math.ceilDiv(steps, SEGMENTS)) : every,
              learningRate,
              weightDecay,
              Keccak.hashUtf8(seed));
      return new TrainingInput(
          plan, rows, Arrays.stream(classes).mapToInt(Math::toIntExact).toArray());
    }
  }
}
