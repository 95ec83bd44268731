package network.assay.contracts.protocol.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StoredFile;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The formats {@code assay-program/1} and {@code /2}. docs/provide/programs.md describes each
 * field.
 *
 * @param model the files that every run finds in {@code /assay/in/model}, by name. Only format 2
 *     has any.
 */
public record ProgramManifest(
    String format,
    String name,
    String image,
    String imageName,
    List<String> command,
    String mode,
    int unitsMax,
    long unitBytesMax,
    long inputBytesMax,
    int gpus,
    ContainerJob.Limits limits,
    int rerunS,
    long feePerOracle,
    SortedMap<String, Double> bands,
    SortedMap<String, String> about,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, MountedFile> model) {
  public static final String FORMAT = "assay-program/1";
  public static final String FORMAT_WITH_MODEL = "assay-program/2";
  public static final int BYTES_MAX = 24_000;

  /** Its precision profile in the ModelRegistry. */
  public static final String PROFILE = "program";

  /** A job's time also covers this many re-runs, one after the other. */
  private static final int RERUNS = 4;

  private static final long FILE_BYTES_MAX = 1L << 36;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .build();

  /**
   * A file of a base model. Providers and oracles get it from the model hub, not from the consumer.
   */
  public record MountedFile(String sha256, long bytes) {
    public MountedFile {
      require(
          sha256.matches("[0-9a-f]{64}") && bytes >= 0,
          "a SHA-256 in lower case, and a size",
          sha256 + ", " + bytes);
    }
  }

  /** A manifest without a base model. */
  public ProgramManifest(
      String format,
      String name,
      String image,
      String imageName,
      List<String> command,
      String mode,
      int unitsMax,
      long unitBytesMax,
      long inputBytesMax,
      int gpus,
      ContainerJob.Limits limits,
      int rerunS,
      long feePerOracle,
      SortedMap<String, Double> bands,
      SortedMap<String, String> about) {
    this(
        format,
        name,
        image,
        imageName,
        command,
        mode,
        unitsMax,
        unitBytesMax,
        inputBytesMax,
        gpus,
        limits,
        rerunS,
        feePerOracle,
        bands,
        about,
        new TreeMap<>());
  }

  public ProgramManifest {
    // An older node would run the program without its model, so it must refuse the format.
    String expected = model.isEmpty() ? FORMAT : FORMAT_WITH_MODEL;
    require(format.equals(expected), "the format " + expected, format);
    require(
        model.keySet().stream().allMatch(file -> file.matches("\\w[\\w.-]{0,99}")),
        "model files with plain names",
        model.keySet());
    require(
        model.isEmpty()
            || (about.getOrDefault("model", "").matches("\\w[\\w.-]*/\\w[\\w.-]*")
                && about.getOrDefault("revision", "").matches("[0-9a-f]{40}")),
        "the model's hub id in about.model, and its commit in about.revision",
        about);
    require(name.matches("\\w[\\w./:-]{0,199}"), "a name of letters, digits and ./:-_", name);
    require(mode.equals("chain") || mode.equals("shards"), "the mode chain or shards", mode);
    require(!command.isEmpty(), "a command", command);
    require(
        unitsMax >= 1 && unitsMax <= ProgramJob.UNITS_MAX,
        "unitsMax from 1 to " + ProgramJob.UNITS_MAX,
        unitsMax);
    require(
        LongStream.of(unitBytesMax, inputBytesMax)
            .allMatch(bytes -> bytes > 0 && bytes <= FILE_BYTES_MAX),
        "sizes from 1 byte to 64 GiB",
        List.of(unitBytesMax, inputBytesMax));
    require(
        rerunS > 0 && feePerOracle > 0,
        "rerunS and feePerOracle above 0",
        List.of(rerunS, feePerOracle));
    require(
        !bands.isEmpty()
            && bands.values().stream().allMatch(band -> band >= 0 && Double.isFinite(band)),
        "at least one band, and none below 0",
        bands);
  }

  public static ProgramManifest parse(byte[] bytes) {
    require(bytes.length <= BYTES_MAX, "at most " + BYTES_MAX + " bytes", bytes.length);
    try {
      JsonNode tree = JSON.readTree(bytes);
      require(tree.isObject(), "an object", tree.getNodeType());
      tree.asObject().putIfAbsent("model", JSON.createObjectNode());
      ProgramManifest manifest = JSON.treeToValue(tree, ProgramManifest.class);
      var _ = manifest.order(manifest.job(0, 1));
      return manifest;
    } catch (JacksonException e) {
      throw e.getCause() instanceof ProtocolException cause
          ? cause
          : new ProtocolException(
              "INVALID_PROGRAM", "a program's manifest", e.getOriginalMessage());
    }
  }

  /** The canonical bytes, which the catalog stores. */
  public byte[] toBytes() {
    return JSON.writeValueAsBytes(this);
  }

  public Bytes32 hash() {
    try {
      return Bytes32.of(MessageDigest.getInstance("SHA-256").digest(toBytes()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** As the ModelRegistry derives it, with the manifest's hash for both weights and tokenizer. */
  public Bytes32 id() {
    byte[] hash = hash().toArray();
    return Keccak.hash("assay/model/v1".getBytes(UTF_8), hash, hash, PROFILE.getBytes(UTF_8));
  }

  /** A job without its fee. */
  public ProgramJob job(int first, int count) {
    return new ProgramJob(id(), mode.equals("chain"), first, count, "");
  }

  /**
   * Whether a specification is exactly what {@link #order} gives. The consumer chooses only the
   * units and the input.
   */
  public boolean allows(JobSpec spec, byte[] input) {
    ProgramJob asked = ProgramJob.of(spec);
    // A re-run adds two inputs of its own.
    return asked.count() <= unitsMax
        && (model.isEmpty()
            || asked.inputs(input).count() + model.size() + 2 <= FilePackage.FILES_MAX_EXTENDED)
        && spec.resultBytesMax() == EvidenceBundle.CIPHERTEXT_BYTES_MAX
        && spec.container()
            .orElseThrow()
            .equals(order(job(asked.first(), asked.count()).withFee(asked.fee())))
        && asked.inputs(input).stored().values().stream().mapToLong(StoredFile::bytes).sum()
            <= inputBytesMax;
  }

  /** The container that a consumer orders. */
  public ContainerJob order(ProgramJob job) {
    return units(job, limits.timeMs() + RERUNS * 1_000L * rerunS);
  }

  /** The same as the provider runs it, without the oracles' time. */
  public ContainerJob run(ProgramJob job) {
    return units(job, limits.timeMs());
  }

  private ContainerJob units(ProgramJob job, long timeMs) {
    return container(
        job,
        List.of("run"),
        new ContainerJob.Output("units", job.count(), job.count() * unitBytesMax),
        timeMs);
  }

  /** The container for {@code compare} or {@code noise}. */
  public ContainerJob check(ProgramJob job, String action, int unit) {
    return container(
        job,
        List.of(action, Integer.toString(unit)),
        new ContainerJob.Output("report.json", 1, BYTES_MAX),
        1_000L * rerunS);
  }

  private ContainerJob container(
      ProgramJob job, List<String> arguments, ContainerJob.Output output, long timeMs) {
    return new ContainerJob(
        image,
        imageName,
        Stream.concat(command.stream(), arguments.stream()).toList(),
        job.variables(),
        List.of(output),
        List.of(),
        new ContainerJob.Limits(
            limits.cpuMillis(),
            limits.memoryBytes(),
            limits.pidsMax(),
            limits.diskBytes() + output.bytesMax(),
            limits.filesMax() + output.filesMax(),
            timeMs,
            limits.logBytesMax()),
        gpus,
        List.of(),
        "",
        Bytes32.ZERO,
        Set.of(ContainerFeature.REPLAYED, ContainerFeature.FILE_NAMES));
  }

  private static void require(boolean holds, String want, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_PROGRAM", want, got);
    }
  }
}
