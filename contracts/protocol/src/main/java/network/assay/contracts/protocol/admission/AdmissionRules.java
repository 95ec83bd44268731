package network.assay.contracts.protocol.admission;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.util.Optional;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.Passages;

/**
 * Decides whether a job can be served. The client applies these rules before it signs, the
 * coordinator before it names a price or takes an order, and the agent before it accepts.
 */
public final class AdmissionRules {
  /** The width of every built-in embedding model. */
  public static final int DIMENSIONS = 384;

  /** What a device that does not trust consumers requires. */
  public static final String USAGE_REQUIRED = "payment for usage (--payment usage)";

  private static final int VECTOR_BYTES = DIMENSIONS * Float.BYTES;
  private static final int VECTORS_HEADER_BYTES = 8;

  private AdmissionRules() {}

  /** Why no device would take this specification; empty if one may. */
  public static Optional<Refusal> check(JobSpec spec) {
    return switch (spec.kind()) {
      case CONTAINER ->
          spec.container().flatMap(ContainerRules::check).or(() -> roomForFailure(spec));
      case EMBEDDINGS -> model(spec).or(() -> passages(spec, 1));
      case CHAT -> model(spec).or(() -> result(spec, ChatAnswer.BYTES_MAX));
      case MATRIX, TRAINING -> Optional.empty();
    };
  }

  /**
   * Why no device would take this specification with this input. A sealed input and a training plan
   * are left to the device.
   */
  public static Optional<Refusal> check(JobSpec spec, byte[] input) {
    try {
      return check(spec).or(() -> input(spec, input));
    } catch (Passages.RefusedException e) {
      return Optional.of(new Refusal(e.reason().name(), explain(e.reason())));
    } catch (ProtocolException e) {
      String cause = String.valueOf(e.getMessage()).substring(e.reason().length() + 2);
      return refuse(e.reason(), "This is not a %s job's input: %s.", spec.workload(), cause);
    }
  }

  /** Why a device with these limits would not take this specification. */
  public static Optional<Refusal> check(JobSpec spec, Resources limits) {
    Resources needs = Resources.of(spec);
    return check(spec)
        .or(() ->
            needs.exceeding(limits).stream()
                .findFirst()
                .flatMap(resource -> overLimit(resource, needs, limits)));
  }

  private static Optional<Refusal> overLimit(Resource resource, Resources needs, Resources limits) {
    if (resource == Resource.TRUST) {
      return refuse("OVER_DEVICE_LIMIT", "This device requires %s.", USAGE_REQUIRED);
    }
    if (resource.isFeature()) {
      return refuse("OVER_DEVICE_LIMIT", "This device does not offer %s.", resource.label());
    }
    return refuse(
        "OVER_DEVICE_LIMIT",
        "The job asks for %s, but this device gives at most %s.",
        resource.describe(needs.get(resource).orElseThrow()),
        resource.format(limits.limit(resource)));
  }

  /** Why the job's way of paying cannot work with an offer of this unit. */
  public static Optional<Refusal> checkPayment(JobSpec spec, int unit) {
    boolean fixed = unit == Offer.FIXED;
    ContainerFeature unfit =
        fixed
            ? ContainerFeature.VOUCHERS
            : spec.isReplayed() ? ContainerFeature.REPLAYED : ContainerFeature.PAID_ON_DELIVERY;
    return spec.has(unfit)
        ? refuse(
            "INVALID_SPEC",
            "The feature %s needs %s.",
            unfit.text(),
            fixed ? "a price by the second" : "a fixed price")
        : Optional.empty();
  }

  /** A run whose evidence does not fit into its result could not be paid. */
  private static Optional<Refusal> roomForFailure(JobSpec spec) {
    return spec.has(ContainerFeature.PAID_ON_DELIVERY)
        ? result(spec, ContainerEvidence.BYTES_MAX)
        : Optional.empty();
  }

  /** How many passages one embeddings job can have with this {@code resultBytesMax}. */
  public static int passagesMax(int resultBytesMax) {
    int vectorsBytes = resultBytesMax - ResultSealing.OVERHEAD_BYTES - VECTORS_HEADER_BYTES;
    return Math.clamp(vectorsBytes / VECTOR_BYTES, 0, Passages.PASSAGES_MAX);
  }

  private static Optional<Refusal> input(JobSpec spec, byte[] input) {
    return switch (spec.kind()) {
      case EMBEDDINGS -> passages(spec, Passages.split(spec, input).size());
      case MATRIX -> result(spec, MatrixResult.bytes(MatrixInput.parse(input)));
      case TRAINING -> Optional.empty();
      case CHAT -> {
        Conversation _ = Conversation.parse(input);
        yield Optional.empty();
      }
      case CONTAINER -> {
        ContainerJob job = spec.container().orElseThrow();
        if (spec.isReplayed()) {
          var _ = ProgramJob.of(spec).inputs(input);
        } else if (!job.isSealed()) {
          FilePackage.Input _ = FilePackage.readInput(input, job);
        }
        yield Optional.empty();
      }
    };
  }

  /** A built-in model does one kind of work, in one precision. */
  private static Optional<Refusal> model(JobSpec spec) {
    Workload kind = Workload.ofModel(spec.model());
    Optional<String> name = ModelNames.of(spec.model());
    if (kind != spec.kind() && (name.isPresent() || !kind.hasModels())) {
      return refuse("WRONG_MODEL", "This model is for %s, not %s.", kind.text(), spec.workload());
    }
    String precision = ModelNames.precision(spec.model());
    return name.filter(_ -> !precision.equals(spec.precision()))
        .flatMap(known ->
            refuse(
                "WRONG_MODEL",
                "The model %s computes in %s, but the job asks for %s.",
                known,
                precision,
                spec.precision()));
  }

  private static Optional<Refusal> passages(JobSpec spec, int count) {
    int max = passagesMax(spec.resultBytesMax());
    return count <= max
        ? Optional.empty()
        : refuse(
            "RESULT_TOO_LARGE",
            "A result of %s holds %d vectors, but the job needs %d. Split the text into several jobs, or raise resultBytesMax.",
            Resource.RESULT.format(spec.resultBytesMax()),
            max,
            count);
  }

  private static Optional<Refusal> result(JobSpec spec, long plaintextBytes) {
    long sealed = plaintextBytes + ResultSealing.OVERHEAD_BYTES;
    return sealed <= spec.resultBytesMax()
        ? Optional.empty()
        : refuse(
            "RESULT_TOO_LARGE",
            "The result takes up to %d bytes, but resultBytesMax is %d.",
            sealed,
            spec.resultBytesMax());
  }

  private static String explain(Passages.Reason reason) {
    return switch (reason) {
      case NOT_UTF8 -> "The text is not valid UTF-8. Save it as UTF-8.";
      case NO_PASSAGE -> "The text is empty or blank.";
      case INPUT_TOO_LONG ->
          "One job takes at most " + Passages.INPUT_BYTES_MAX + " bytes of text.";
      case TOO_MANY_PASSAGES -> "One job takes at most " + Passages.PASSAGES_MAX + " passages.";
    };
  }

  @FormatMethod
  private static Optional<Refusal> refuse(
      String reason, @FormatString String format, Object... values) {
    return Optional.of(new Refusal(reason, format.formatted(values)));
  }
}
