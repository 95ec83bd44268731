package network.assay.contracts.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A job specification: version 1 for built-in workloads, version 2 for containers (docs/PROTOCOL.md
 * §4). Its hash covers the exact bytes that the consumer signed.
 *
 * @param model the registered model's hash, or {@link Workload#capability} if there is no model
 * @param precision the required numeric precision, one of {@link Workload#precisions}
 * @param inputRoot content root of the input
 * @param resultBytesMax the size limit of the encrypted result
 * @param container present only in version 2
 * @param deleteAfterS seconds after the job's end at which input and result are deleted; with 0,
 *     the party that stores them decides when
 * @param replicas present if several providers run the same container
 * @param longPassages whether an embeddings job cuts paragraphs at 4,096 code points, not 600
 */
public record JobSpec(
    int version,
    String workload,
    Bytes32 model,
    String precision,
    Bytes32 inputRoot,
    int inputBytes,
    int resultBytesMax,
    Optional<ContainerJob> container,
    long deleteAfterS,
    Optional<Replicas> replicas,
    boolean longPassages) {
  /** The longest time after which a job may ask for its data to be deleted: ten years. */
  public static final long DELETE_AFTER_S_MAX = 315_360_000L;

  private static final String LONG_PASSAGES = "longPassages";
  private static final String DELETE_AFTER = "deleteAfterS";
  private static final String REPLICAS = "replicas";
  private static final String FEATURES = "features";
  public static final String CONTAINER = Workload.CONTAINER.text();
  private static final String NO_PRECISION = "none";

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(4)
                          .maxStringLength(EvidenceBundle.SPEC_BYTES_MAX)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  public JobSpec {
    if (container.isPresent()) {
      require(version == 2, "version", "2", version);
      require(workload.equals(CONTAINER), "workload", CONTAINER, workload);
      require(model.equals(ContainerJob.CAPABILITY), "model", ContainerJob.CAPABILITY, model);
      require(precision.equals(NO_PRECISION), "precision", NO_PRECISION, precision);
    } else {
      require(version == 1, "version", "1", version);
      Workload kind = Workload.of(workload);
      require(kind != Workload.CONTAINER, "workload", "a container has version 2", workload);
      require(kind.precisions().contains(precision), "precision", kind.precisions(), precision);
      require(
          kind.hasModels() || model.equals(kind.capability()), "model", kind.capability(), model);
    }
    require(
        inputBytes >= 1 && inputBytes <= EvidenceBundle.INPUT_BYTES_MAX,
        "inputBytes",
        "1 to " + EvidenceBundle.INPUT_BYTES_MAX,
        inputBytes);
    require(
        resultBytesMax >= 1 && resultBytesMax <= EvidenceBundle.CIPHERTEXT_BYTES_MAX,
        "resultBytesMax",
        "1 to " + EvidenceBundle.CIPHERTEXT_BYTES_MAX,
        resultBytesMax);
    require(
        deleteAfterS >= 0 && deleteAfterS <= DELETE_AFTER_S_MAX,
        DELETE_AFTER,
        "1 to " + DELETE_AFTER_S_MAX,
        deleteAfterS);
    replicas.ifPresent(several -> requireRepeatable(container, several, resultBytesMax));
    require(
        !longPassages || workload.equals(Workload.EMBEDDINGS.text()),
        LONG_PASSAGES,
        "an embeddings job",
        workload);
  }

  public JobSpec(
      int version,
      String workload,
      Bytes32 model,
      String precision,
      Bytes32 inputRoot,
      int inputBytes,
      int resultBytesMax,
      Optional<ContainerJob> container,
      long deleteAfterS,
      Optional<Replicas> replicas) {
    this(
        version,
        workload,
        model,
        precision,
        inputRoot,
        inputBytes,
        resultBytesMax,
        container,
        deleteAfterS,
        replicas,
        false);
  }

  /** Returns a copy with longPassages set or cleared. Older software rejects that field. */
  public JobSpec withLongPassages(boolean enabled) {
    return new JobSpec(
        version,
        workload,
        model,
        precision,
        inputRoot,
        inputBytes,
        resultBytesMax,
        container,
        deleteAfterS,
        replicas,
        enabled);
  }

  /**
   * Checks that the job can be replicated. Network access would let one replica copy another's
   * result, and only one device can decrypt a sealed input.
   */
  private static void requireRepeatable(
      Optional<ContainerJob> container, Replicas replicas, int resultBytesMax) {
    ContainerJob job =
        container.orElseThrow(
            () -> new ProtocolException("INVALID_SPEC", REPLICAS + ": of a container", "another"));
    require(job.egress().isEmpty(), "egress", "none of replicated work", job.egress());
    require(job.serve().isEmpty(), "serve", "none of replicated work", job.serve());
    require(!job.isSealed(), "sealedTo", "none for replicated work", job.sealedTo());
    require(!job.has(ContainerFeature.ATTESTED), FEATURES, "replicas or attested", "both");
    require(!job.has(ContainerFeature.REPLAYED), FEATURES, "replicas or replayed", "both");
    require(!job.paysForUsage(), FEATURES, "replicas or payment for usage", "both");
    require(
        job.features().stream().noneMatch(ContainerFeature::isOptIn),
        FEATURES,
        "replicas in the strict sandbox",
        job.features());
    require(
        replicas.pictures().isEmpty() || resultBytesMax <= Replicas.SHOWN_BYTES_MAX,
        "resultBytesMax",
        "at most " + Replicas.SHOWN_BYTES_MAX + " where pictures are compared",
        resultBytesMax);
  }

  public JobSpec replicated(Replicas several) {
    return new JobSpec(
        version,
        workload,
        model,
        precision,
        inputRoot,
        inputBytes,
        resultBytesMax,
        container,
        deleteAfterS,
        Optional.of(several));
  }

  /** Whether the job's log is encrypted for the consumer, which is true for every container. */
  public boolean hasSealedLog() {
    return container.isPresent();
  }

  /**
   * Whether only the consumer may learn why the container failed. The reason could reveal a sealed
   * input, or let other replicas copy the result.
   */
  public boolean hidesFailures() {
    return replicas.isPresent() || container.filter(ContainerJob::isSealed).isPresent();
  }

  /** Returns a copy whose input and result are deleted this many seconds after the job ends. */
  public JobSpec deletedAfter(long seconds) {
    return new JobSpec(
        version,
        workload,
        model,
        precision,
        inputRoot,
        inputBytes,
        resultBytesMax,
        container,
        seconds,
        replicas,
        longPassages);
  }

  public JobSpec(
      int version,
      String workload,
      Bytes32 model,
      String precision,
      Bytes32 inputRoot,
      int inputBytes,
      int resultBytesMax) {
    this(
        version,
        workload,
        model,
        precision,
        inputRoot,
        inputBytes,
        resultBytesMax,
        Optional.empty(),
        0,
        Optional.empty());
  }

  /**
   * Returns the id that an offer must list to match this job. It is the model's id, the listed
   * program's id, or the hash of the container's {@link ContainerNeeds}.
   */
  public Bytes32 readiness() {
    return container
        .map(job ->
            isReplayed()
                ? Bytes32.fromHex(job.env().getOrDefault(ContainerJob.PROGRAM, ""))
                : ContainerNeeds.of(job).capability())
        .orElse(model);
  }

  /** Creates the specification of a built-in workload that uses no model. */
  public static JobSpec of(Workload kind, Bytes32 inputRoot, int inputBytes, int resultBytesMax) {
    return new JobSpec(
        1,
        kind.text(),
        kind.capability(),
        kind.precisions().getFirst(),
        inputRoot,
        inputBytes,
        resultBytesMax);
  }

  public static JobSpec ofContainer(
      ContainerJob job, Bytes32 inputRoot, int inputBytes, int resultBytesMax) {
    return new JobSpec(
        2,
        CONTAINER,
        ContainerJob.CAPABILITY,
        NO_PRECISION,
        inputRoot,
        inputBytes,
        resultBytesMax,
        Optional.of(job),
        0,
        Optional.empty());
  }

  public Workload kind() {
    return Workload.of(workload);
  }

  /** Whether the job can be verified at this grade. */
  public boolean fits(Grade grade) {
    if (isReplayed()) {
      return grade == Grade.SAMPLED;
    }
    if (isAttestedContainer()) {
      return grade == Grade.ATTESTED;
    }
    return kind().grades().contains(grade) && replicas.isPresent() == (grade == Grade.REPLICATED);
  }

  /** Whether this is a container job that is verified only by a TEE's attestation. */
  public boolean isAttestedContainer() {
    return has(ContainerFeature.ATTESTED);
  }

  /** Whether the job runs a listed program, whose work oracles re-run in sampled units. */
  public boolean isReplayed() {
    return has(ContainerFeature.REPLAYED);
  }

  /** Whether the consumer receives the result only after a verdict that pays the provider. */
  public boolean isDeliveredOncePaid() {
    return replicas.isPresent() || isReplayed();
  }

  public boolean has(ContainerFeature feature) {
    return container.filter(job -> job.has(feature)).isPresent();
  }

  /**
   * Whether the oracles decide the verdict from the evidence bundle alone, without re-running a
   * sample or waiting for the consumer's acceptance.
   */
  public boolean isPaidOnItsBundle() {
    return isAttestedContainer() || has(ContainerFeature.PAID_ON_DELIVERY);
  }

  /** Whether the verdict waits for the consumer's signed {@link Acceptance}. */
  public boolean needsAcceptance() {
    return container.isPresent() && replicas.isEmpty() && !isPaidOnItsBundle() && !isReplayed();
  }

  private static void require(boolean holds, String member, Object want, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_SPEC", member + ": " + want, got);
    }
  }

  /** The JSON fields of version 1, before validation. */
  private record Shape(
      Integer version,
      String workload,
      String model,
      String precision,
      String inputRoot,
      Integer inputBytes,
      Integer resultBytesMax) {
    @JsonCreator
    Shape(
        @JsonProperty(value = "version", required = true) Integer version,
        @JsonProperty(value = "workload", required = true) String workload,
        @JsonProperty(value = "model", required = true) String model,
        @JsonProperty(value = "precision", required = true) String precision,
        @JsonProperty(value = "inputRoot", required = true) String inputRoot,
        @JsonProperty(value = "inputBytes", required = true) Integer inputBytes,
        @JsonProperty(value = "resultBytesMax", required = true) Integer resultBytesMax) {
      this.version = version;
      this.workload = workload;
      this.model = model;
      this.precision = precision;
      this.inputRoot = inputRoot;
      this.inputBytes = inputBytes;
      this.resultBytesMax = resultBytesMax;
    }

    private void requireAll() {
      if (version == null
          || workload == null
          || model == null
          || precision == null
          || inputRoot == null
          || inputBytes == null
          || resultBytesMax == null) {
        throw new ProtocolException("MALFORMED_SPEC", "every member set", "a null");
      }
    }
  }

  /**
   * The optional fields of version 2 and their defaults. A field at its default is not written, so
   * a specification that does not use it keeps the same bytes and hash.
   */
  private static final Map<String, String> ABSENT =
      Map.of("workingDirectory", "", "sealedTo", Bytes32.ZERO.hex());

  /** The JSON fields of version 2, which describes a container job. */
  private record ContainerShape(
      int version,
      String workload,
      String image,
      String imageName,
      List<String> argv,
      TreeMap<String, String> env,
      List<ContainerJob.Output> outputs,
      List<String> egress,
      ContainerJob.Limits limits,
      int gpus,
      List<Integer> serve,
      String inputRoot,
      int inputBytes,
      int resultBytesMax,
      String workingDirectory,
      String sealedTo) {
    JobSpec spec(Set<ContainerFeature> features) {
      boolean whole =
          Stream.concat(argv.stream(), egress.stream()).allMatch(Objects::nonNull)
              && outputs.stream().allMatch(Objects::nonNull)
              && serve.stream().allMatch(Objects::nonNull)
              && env.values().stream().allMatch(Objects::nonNull);
      if (!whole) {
        throw new ProtocolException("MALFORMED_SPEC", "every member set", "a null");
      }
      return ofContainer(
          new ContainerJob(
              image,
              imageName,
              argv,
              env,
              outputs,
              egress,
              limits,
              gpus,
              serve,
              workingDirectory,
              Bytes32.fromHex(sealedTo),
              features),
          Bytes32.fromHex(inputRoot),
          inputBytes,
          resultBytesMax);
    }
  }

  /** Parses untrusted bytes. An unknown, repeated or missing field is named in the exception. */
  public static JobSpec parse(byte[] bytes) {
    if (bytes.length > EvidenceBundle.SPEC_BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", EvidenceBundle.SPEC_BYTES_MAX + " bytes", bytes.length);
    }
    Shape shape;
    long deleteAfterS;
    boolean longPassages;
    try {
      JsonNode tree = MAPPER.readTree(bytes);
      deleteAfterS = takeDeleteAfter(tree);
      if (tree instanceof ObjectNode members
          && tree.path("version").asInt(0) == 2
          && tree.path("workload").asString("").equals(CONTAINER)) {
        ABSENT.forEach((name, value) -> {
          if (!members.has(name)) {
            members.put(name, value);
          }
        });
        JsonNode several = members.remove(REPLICAS);
        Set<ContainerFeature> features = takeFeatures(members);
        JobSpec spec =
            MAPPER
                .treeToValue(tree, ContainerShape.class)
                .spec(features)
                .deletedAfter(deleteAfterS);
        return several == null ? spec : spec.replicated(Replicas.read(several));
      }
      longPassages = takeLongPassages(tree);
      shape = MAPPER.treeToValue(tree, Shape.class);
    } catch (JacksonException e) {
      throw new ProtocolException(
          "MALFORMED_SPEC", "the members of version 1 or 2", e.getOriginalMessage());
    }
    if (shape == null) {
      throw new ProtocolException("MALFORMED_SPEC", "an object", "null");
    }
    shape.requireAll();
    return new JobSpec(
        shape.version(),
        shape.workload(),
        Bytes32.fromHex(shape.model()),
        shape.precision(),
        Bytes32.fromHex(shape.inputRoot()),
        shape.inputBytes(),
        shape.resultBytesMax(),
        Optional.empty(),
        deleteAfterS,
        Optional.empty(),
        longPassages);
  }

  /**
   * Removes longPassages from the tree and returns its value. An explicit false is invalid, because
   * older software rejects the field whatever its value.
   */
  private static boolean takeLongPassages(JsonNode tree) {
    JsonNode value = tree instanceof ObjectNode object ? object.remove(LONG_PASSAGES) : null;
    if (value != null) {
      require(value.isBoolean() && value.booleanValue(), LONG_PASSAGES, "true", value);
    }
    return value != null;
  }

  /** Removes and parses the "features" field. Like older software, it rejects an empty list. */
  private static Set<ContainerFeature> takeFeatures(ObjectNode members) {
    JsonNode names = members.remove(FEATURES);
    Set<ContainerFeature> features = EnumSet.noneOf(ContainerFeature.class);
    if (names != null) {
      require(names.isArray() && !names.isEmpty(), FEATURES, "a list of names", names);
      for (JsonNode name : names) {
        require(features.add(ContainerFeature.of(name.asString(""))), FEATURES, "each once", name);
      }
    }
    return features;
  }

  /** Removes and parses deleteAfterS. The default, 0, is valid only by omitting the field. */
  private static long takeDeleteAfter(JsonNode tree) {
    if (!(tree instanceof ObjectNode object) || !object.has(DELETE_AFTER)) {
      return 0;
    }
    JsonNode value = object.remove(DELETE_AFTER);
    boolean good = value.isIntegralNumber() && value.canConvertToLong() && value.longValue() > 0;
    require(good, DELETE_AFTER, "1 to " + DELETE_AFTER_S_MAX, value);
    return value.longValue();
  }

  /** Encodes this specification. Other valid encodings exist, and have different hashes. */
  public byte[] toBytes() {
    if (container.isPresent()) {
      return containerBytes(container.get());
    }
    String text =
        "{\"version\":%d,\"workload\":\"%s\",\"model\":\"%s\",\"precision\":\"%s\",\"inputRoot\":\"%s\",\"inputBytes\":%d,\"resultBytesMax\":%d%s%s}"
            .formatted(
                version,
                workload,
                model,
                precision,
                inputRoot,
                inputBytes,
                resultBytesMax,
                deleteAfterS == 0 ? "" : ",\"" + DELETE_AFTER + "\":" + deleteAfterS,
                longPassages ? ",\"" + LONG_PASSAGES + "\":true" : "");
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private byte[] containerBytes(ContainerJob job) {
    ObjectNode tree =
        MAPPER.valueToTree(
            new ContainerShape(
                version,
                workload,
                job.image(),
                job.imageName(),
                job.argv(),
                new TreeMap<>(job.env()),
                job.outputs(),
                job.egress(),
                job.limits(),
                job.gpus(),
                job.serve(),
                inputRoot.hex(),
                inputBytes,
                resultBytesMax,
                job.workingDirectory(),
                job.sealedTo().hex()));
    ABSENT.forEach((name, value) -> {
      if (tree.path(name).asString("").equals(value)) {
        var _ = tree.remove(name);
      }
    });
    if (deleteAfterS != 0) {
      tree.put(DELETE_AFTER, deleteAfterS);
    }
    job.features().forEach(feature -> tree.withArrayProperty(FEATURES).add(feature.text()));
    replicas.ifPresent(several -> several.write(tree.putObject(REPLICAS)));
    byte[] bytes = MAPPER.writeValueAsBytes(tree);
    if (bytes.length > EvidenceBundle.SPEC_BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", EvidenceBundle.SPEC_BYTES_MAX + " bytes", bytes.length);
    }
    return bytes;
  }

  public static Bytes32 hash(byte[] bytes) {
    return Keccak.hash(bytes);
  }
}
