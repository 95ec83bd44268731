package network.assay.coordinator.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Refusal;
import tools.jackson.databind.node.ObjectNode;

/**
 * The description of a job and the consumer's terms.
 *
 * @param input UTF-8 text, or a container's packed files ({@link FilePackage}); at most 256 KiB
 * @param model registered model hash; for a container, {@link ContainerJob#CAPABILITY}
 * @param deviceClass zero for any
 * @param regions bit set, 0 for anywhere
 * @param priceMax the price limit in token base units: per job, or per second with a budget
 * @param hardware the hardware that the device must report
 * @param container empty for a built-in workload
 * @param seal how to seal a container's input; empty if it is not secret, or is already sealed
 * @param attemptsMax the most devices to try in turn; 0 for the coordinator's default
 * @param budget the initial funds of a container paid by the second; empty for a fixed price
 * @param large files that are uploaded separately, and that the input refers to
 * @param deleteAfterS how long input and result are kept after the job; 0 for the default
 * @param replicas how several providers run the container; priceMax then applies to each
 * @param totalMax the cost limit in token base units for all orders together, if the work is
 *     ordered again after its device dies. Empty means the cost of one order, and 0 disables
 *     reordering
 */
public record JobRequest(
    byte[] input,
    Bytes32 model,
    String precision,
    Grade grade,
    Bytes32 deviceClass,
    long regions,
    BigInteger priceMax,
    HardwareWish hardware,
    Optional<ContainerJob> container,
    Optional<SealWish> seal,
    int attemptsMax,
    Optional<BigInteger> budget,
    Map<Bytes32, InputFiles.Large> large,
    long deleteAfterS,
    Optional<ReplicaWish> replicas,
    Optional<BigInteger> totalMax) {
  private static final int RESULT_BYTES_MAX = 2 * 1024 * 1024;

  /** The sentence in error messages that explains why an input was encrypted automatically. */
  static final String CREDENTIALS_SEAL =
      "A variable seals the input if its name has a dot or a dash, or if it is a credential that --public-env NAME does not publish.";

  /** The most passages whose vectors fit into one job's result. */
  public static final int PASSAGES_MAX = AdmissionRules.passagesMax(RESULT_BYTES_MAX);

  public JobRequest {
    large = Map.copyOf(large);
    if (input.length == 0 || input.length > EvidenceBundle.INPUT_BYTES_MAX) {
      throw new ConsumerException(
          "INPUT_SIZE",
          "The input must have 1 to %s bytes, but has %s."
              .formatted(EvidenceBundle.INPUT_BYTES_MAX, input.length));
    }
    if (seal.isPresent() && attemptsMax > 1) {
      throw new ConsumerException(
          "CANNOT_RETRY_SEALED",
          "Only one device can read a sealed input. Use 1 attempt, not %d. %s"
              .formatted(attemptsMax, CREDENTIALS_SEAL));
    }
    if (container.filter(job -> job.has(ContainerFeature.ATTESTED)).isPresent()
        && (budget.isPresent() || replicas.isPresent())) {
      throw new ConsumerException(
          "ATTESTED_NEEDS_FIXED_PRICE",
          "An attested container runs on one device at a fixed price. It cannot be replicated or paid by the second.");
    }
    if (priceMax.signum() <= 0 || priceMax.bitLength() > 96) {
      throw new ConsumerException(
          "PRICE", "The price must be above 0 and fit in 96 bits, but is " + priceMax + ".");
    }
    if (totalMax.filter(total -> total.signum() < 0 || total.bitLength() > 96).isPresent()) {
      throw new ConsumerException(
          "PRICE", "The total must fit in 96 bits, but is " + totalMax.get() + ".");
    }
  }

  /** Creates a request without hardware requirements other than the device class. */
  public JobRequest(
      byte[] input,
      Bytes32 model,
      String precision,
      Grade grade,
      Bytes32 deviceClass,
      long regions,
      BigInteger priceMax) {
    this(input, model, precision, grade, deviceClass, regions, priceMax, HardwareWish.ANY);
  }

  /** Creates a request for a built-in workload with hardware requirements. */
  public JobRequest(
      byte[] input,
      Bytes32 model,
      String precision,
      Grade grade,
      Bytes32 deviceClass,
      long regions,
      BigInteger priceMax,
      HardwareWish hardware) {
    this(
        input,
        model,
        precision,
        grade,
        deviceClass,
        regions,
        priceMax,
        hardware,
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        Map.of(),
        0,
        Optional.empty(),
        Optional.empty());
  }

  /** Creates an embeddings request at grade SAMPLED, for any device and region. */
  public static JobRequest embeddings(byte[] input, Bytes32 model, BigInteger priceMax) {
    return new JobRequest(input, model, "fp32", Grade.SAMPLED, Bytes32.ZERO, 0, priceMax);
  }

  /**
   * Creates a request for a built-in workload without a model, at its first supported grade.
   *
   * @param input an encoded MatrixInput or TrainingInput
   */
  public static JobRequest of(Workload kind, byte[] input, BigInteger priceMax) {
    return new JobRequest(
        input,
        kind.capability(),
        kind.precisions().getFirst(),
        kind.grades().iterator().next(),
        Bytes32.ZERO,
        0,
        priceMax);
  }

  /** Creates a container request. Its grade is SAMPLED if oracles can re-run it, else ACCEPTED. */
  public static JobRequest ofContainer(
      ContainerJob job, SortedMap<String, byte[]> files, BigInteger priceMax) {
    return ofContainer(
        job,
        new InputFiles(new FilePackage.Input(files, Collections.emptySortedMap()), Map.of()),
        priceMax);
  }

  /** Creates a container request whose files may be too large to embed in the order. */
  public static JobRequest ofContainer(ContainerJob job, InputFiles files, BigInteger priceMax) {
    return new JobRequest(
        FilePackage.input(files.input()),
        ContainerJob.CAPABILITY,
        "none",
        job.has(ContainerFeature.REPLAYED) ? Grade.SAMPLED : Grade.ACCEPTED,
        Bytes32.ZERO,
        0,
        priceMax,
        HardwareWish.ANY,
        Optional.of(job),
        Optional.empty(),
        0,
        Optional.empty(),
        files.large(),
        0,
        Optional.empty(),
        Optional.empty());
  }

  public JobRequest onClass(Bytes32 wanted) {
    return with(parts -> parts.deviceClass = wanted);
  }

  /** Returns a copy with these hardware requirements, and with their GPU count in its container. */
  public JobRequest on(HardwareWish wish) {
    return with(parts -> {
      parts.hardware = wish;
      parts.container = container.map(job -> job.withGpus(wish.cards()));
    });
  }

  /** Returns a copy whose container input will be encrypted to the key of the chosen device. */
  public JobRequest sealed(SealWish wish) {
    return with(parts -> parts.seal = Optional.of(wish));
  }

  public JobRequest triedAtMost(int attempts) {
    return with(parts -> parts.attemptsMax = attempts);
  }

  /**
   * Returns a copy with a limit on the total cost, including new orders after a device fails. Zero
   * disables those new orders.
   */
  public JobRequest inAllAtMost(BigInteger total) {
    return with(parts -> parts.totalMax = Optional.of(total));
  }

  JobRequest forAtMost(BigInteger price) {
    return with(parts -> parts.priceMax = price);
  }

  public JobRequest ownedBy(OwnerWish wish) {
    if (wish.equals(hardware.owners())) {
      return this;
    }
    if (replicas.isPresent()) {
      throw new ConsumerException(
          "OWNERS_ARE_DRAWN",
          "Providers of replicated work are drawn at random, so none can be chosen or excluded.");
    }
    return on(hardware.of(wish));
  }

  public JobRequest withInput(byte[] files) {
    return with(parts -> parts.input = files);
  }

  public JobRequest running(ContainerJob job) {
    return with(parts -> parts.container = Optional.of(job));
  }

  /** Refuses a job that no device would take, before anything is sent or signed. */
  void requireAdmissible() {
    // Skip the check while the input still has to be encrypted, because a request with secrets is
    // valid only after that. This method is called again after encryption.
    Optional<Refusal> refusal =
        seal.isPresent() ? Optional.empty() : AdmissionRules.check(spec(), input);
    if (refusal.isPresent()) {
      throw new ConsumerException(refusal.get().reason(), refusal.get().message());
    }
  }

  /** Returns a copy with the already encrypted input and its container, and clears {@code seal}. */
  JobRequest with(ContainerJob sealedJob, byte[] sealedInput) {
    return with(parts -> {
      parts.input = sealedInput;
      parts.container = Optional.of(sealedJob);
      parts.seal = Optional.empty();
    });
  }

  /** Returns a copy that is paid by the second from these funds. priceMax is then per second. */
  public JobRequest bySecond(BigInteger funds) {
    if (container.isEmpty() || funds.compareTo(priceMax) < 0) {
      throw new ConsumerException(
          "BUDGET",
          "Per-second billing requires a container and a budget of at least one second (%s). The budget is %s."
              .formatted(Units.dollars(priceMax), Units.dollars(funds)));
    }
    return with(parts -> parts.budget = Optional.of(funds));
  }

  /**
   * Returns a copy that several providers run. Those that agree with the majority are paid.
   *
   * <p>The price limit is divided equally among the replicas.
   */
  public JobRequest replicated(ReplicaWish wish) {
    if (container.isEmpty() || seal.isPresent() || budget.isPresent()) {
      throw new ConsumerException(
          "CANNOT_REPLICATE",
          "Replication requires a fixed-price container whose input is not sealed. "
              + CREDENTIALS_SEAL);
    }
    if (!large.isEmpty()) {
      // Large files are uploaded for one order only. The second replica's order would fail after
      // the first replica's order has been paid.
      throw new ConsumerException(
          "CANNOT_REPLICATE",
          "The input files of a replicated job may have at most %d KiB together. Put larger data into the image."
              .formatted(EvidenceBundle.INPUT_BYTES_MAX / 1_024));
    }
    return with(parts -> {
      parts.grade = Grade.REPLICATED;
      parts.priceMax = priceMax.divide(BigInteger.valueOf(wish.count()));
      parts.attemptsMax = 1;
      parts.replicas = Optional.of(wish);
    });
  }

  /**
   * Returns a copy at grade ATTESTED. A container is then paid on its TEE's attestation, without
   * this consumer's acceptance, and its result is at most 3 MiB.
   */
  public JobRequest attested() {
    return with(parts -> {
      parts.grade = Grade.ATTESTED;
      parts.container = container.map(job -> job.with(ContainerFeature.ATTESTED));
    });
  }

  /**
   * Returns a copy that pays for the container's run even if it fails. For per-second billing, call
   * {@link #bySecond} first. The job then runs only while a client waits for it and signs vouchers
   * for the time used.
   */
  public JobRequest payingForUsage() {
    ContainerJob job =
        container
            .filter(_ -> replicas.isEmpty())
            .orElseThrow(() ->
                new ConsumerException(
                    "INVALID_SPEC", "Only a container on one device is paid for its usage."));
    return running(
        job.with(
            budget.isPresent() ? ContainerFeature.VOUCHERS : ContainerFeature.PAID_ON_DELIVERY));
  }

  /** Returns the offer's required pricing unit: per second with a budget, otherwise fixed. */
  int unit() {
    return budget.isPresent() ? Offer.RATE : Offer.FIXED;
  }

  /** Returns the most that placing the order can cost. */
  public BigInteger amountMax() {
    return budget.orElse(priceMax);
  }

  ObjectNode ask(byte[] spec) {
    ObjectNode body = CoordinatorApi.JSON.createObjectNode();
    body.put("spec", new String(spec, StandardCharsets.UTF_8));
    body.put("grade", grade.name());
    body.put("deviceClass", deviceClass.hex());
    body.put("regions", Long.toString(regions));
    body.put("priceMax", priceMax.toString());
    hardware.putInto(body);
    budget.ifPresent(funds -> body.put("budget", funds.toString()));
    return body;
  }

  public JobRequest inRegions(long wanted) {
    return with(parts -> parts.regions = wanted);
  }

  /** Returns the result's size limit, which is lower if oracles must compare replicas' images. */
  private int resultBytesMax() {
    return replicas.flatMap(ReplicaWish::pictures).isPresent()
        ? Replicas.SHOWN_BYTES_MAX
        : EvidenceBundle.CIPHERTEXT_BYTES_MAX;
  }

  static JobSpec specOf(ContainerJob job, Bytes32 inputRoot, int inputBytes) {
    return JobSpec.ofContainer(job, inputRoot, inputBytes, EvidenceBundle.CIPHERTEXT_BYTES_MAX);
  }

  /** Returns a copy whose input and result are deleted at most this long after the job ends. */
  public JobRequest deletedAfter(long seconds) {
    return with(parts -> parts.deleteAfterS = seconds);
  }

  JobSpec spec() {
    return plainSpec().deletedAfter(deleteAfterS);
  }

  private JobSpec plainSpec() {
    if (container.isPresent()) {
      return JobSpec.ofContainer(
          container.get(), ContentRoot.of(input), input.length, resultBytesMax());
    }
    return new JobSpec(
        1,
        Workload.ofModel(model).text(),
        model,
        precision,
        ContentRoot.of(input),
        input.length,
        RESULT_BYTES_MAX);
  }

  private JobRequest with(Consumer<RequestParts> change) {
    RequestParts parts = new RequestParts(this);
    change.accept(parts);
    return parts.together();
  }
}
