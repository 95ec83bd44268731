package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.ReplicaWish;
import tools.jackson.databind.JsonNode;

/**
 * The request described by a validated specification of version 2 (docs/reference/job-spec.md). A
 * field that the network does not support is rejected by name, never ignored.
 *
 * @param container empty for embeddings
 * @param model the embedding model
 * @param files by path below {@code /assay/in}; for embeddings, the one text
 * @param regions bit set, 0 for anywhere
 * @param priceMax in token base units: per job, or per second if {@code perSecond} is set
 * @param sealInputs whether only a TEE may read the files
 * @param reputationMin the device's minimum reputation, 0 to 1,000
 * @param attemptsMax the most devices to try; 0 if it is not specified
 * @param hardware the hardware that the device must report
 * @param replicas present only for the grade replicated
 */
public record RunnableSpec(
    Optional<ContainerJob> container,
    String model,
    String precision,
    SortedMap<String, Path> files,
    Grade grade,
    long regions,
    BigInteger priceMax,
    boolean sealInputs,
    int reputationMin,
    int attemptsMax,
    boolean perSecond,
    HardwareWish hardware,
    long deleteAfterS,
    Optional<ReplicaWish> replicas) {
  static final long MEMORY = 256L << 20;
  private static final long DISK = 64L << 20;
  private static final int PIDS_MAX = 512;
  private static final int FILES_MAX = 10_000;
  private static final int OUTPUT_FILES_MAX = 500;
  private static final int LOG_BYTES_MAX = 1 << 20;
  private static final String IN = "/assay/in/";
  private static final String OUT = "/assay/out/";

  /**
   * Reads a specification that {@link SpecValidator} has accepted. Its image must be pinned to a
   * digest.
   *
   * @param content maps an input's name to its file
   */
  public static RunnableSpec of(JsonNode spec, Function<String, Path> content) {
    refuseUnkept(spec);
    boolean container = spec.path("workload").asString("").equals("container");
    Grade grade =
        Grade.valueOf(
            spec.path("verification").path("grade").asString("").toUpperCase(Locale.ROOT));
    return new RunnableSpec(
        container ? Optional.of(job(spec)) : Optional.empty(),
        spec.path("model").asString(""),
        spec.path("precision").asString(""),
        files(spec, container, content),
        grade,
        regions(spec),
        Quantities.price(spec.path("price").path("max").asString("0")),
        spec.path("privacy").path("sealInputs").asBoolean(false),
        spec.path("verification").path("reputationMin").asInt(0),
        spec.path("price").path("attemptsMax").asInt(0),
        isPerSecond(spec),
        hardware(spec.path("resources").path("gpu")),
        deleteAfterS(spec.path("privacy").path("deleteAfter").asString("")),
        grade == Grade.REPLICATED
            ? Optional.of(replicas(spec.path("verification")))
            : Optional.empty());
  }

  private static ReplicaWish replicas(JsonNode verification) {
    JsonNode alike = verification.path("pictures");
    return new ReplicaWish(
        verification.path("replicas").asInt(ReplicaWish.COUNT),
        alike.isObject()
            ? Optional.of(
                new Replicas.Likeness(alike.path("mean").asInt(0), alike.path("worst").asInt(0)))
            : Optional.empty());
  }

  private static boolean isPerSecond(JsonNode spec) {
    return spec.path("price").path("unit").asString("job").equals("gpu-second");
  }

  /** Returns the cost of the full time limit for a job paid by the second, otherwise empty. */
  public Optional<BigInteger> budget() {
    return container
        .filter(_ -> perSecond)
        .map(job -> priceMax.multiply(BigInteger.valueOf(job.limits().timeS())));
  }

  /** Rejects the valid fields that the network does not support yet. */
  private static void refuseUnkept(JsonNode spec) {
    List<String> unkept = new ArrayList<>();
    for (JsonNode served : spec.path("network").path("serve")) {
      unkept(unkept, served.has("healthPath"), "network.serve.healthPath");
    }
    JsonNode gpu = spec.path("resources").path("gpu");
    boolean sealed = spec.path("privacy").path("sealInputs").asBoolean(false);
    boolean shares = gpu.has("models") && gpu.path("count").asInt(0) == 0;
    unkept(
        unkept,
        shares && spec.path("workload").asString("").equals("container"),
        "resources.gpu.count 0 with models (a container gets whole GPUs or none)");
    JsonNode privacy = spec.path("privacy");
    boolean rerun = !spec.path("workload").asString("").equals("container");
    unkept(unkept, sealed && rerun, "privacy.sealInputs of what oracles re-run");
    unkept(unkept, !privacy.path("sealResult").asBoolean(true), "privacy.sealResult: false");
    unkept(unkept, isPerSecond(spec) && rerun, "price.unit gpu-second of embeddings");
    if (!unkept.isEmpty()) {
      throw new ConsumerException(
          "NOT_KEPT_YET",
          "The specification is valid, but the network does not support these fields yet: "
              + String.join(", ", unkept));
    }
  }

  private static void unkept(List<String> out, boolean asked, String field) {
    if (asked) {
      out.add(field);
    }
  }

  private static ContainerJob job(JsonNode spec) {
    String image = spec.path("image").asString("");
    int at = image.lastIndexOf('@');
    if (at < 0) {
      throw new ConsumerException("NO_IMAGE", "Resolve the image " + image + " to a digest first.");
    }
    List<String> argv = CommandWords.of(spec.path("command")).orElseThrow();
    TreeMap<String, String> env = new TreeMap<>();
    spec.path("env")
        .properties()
        .forEach(one -> env.put(one.getKey(), one.getValue().asString("")));
    List<String> egress = new ArrayList<>();
    for (JsonNode target : spec.path("network").path("egress")) {
      egress.add(target.path("host").asString("") + ":" + target.path("port").asInt(0));
    }
    List<Integer> serve = new ArrayList<>();
    spec.path("network").path("serve").forEach(one -> serve.add(one.path("port").asInt(0)));
    JsonNode resources = spec.path("resources");
    ContainerJob job =
        new ContainerJob(
            image.substring(at + 1),
            image.substring(0, at),
            argv,
            env,
            outputs(spec),
            egress,
            new ContainerJob.Limits(
                (int) Math.round(resources.path("cpu").asDouble(1) * 1_000),
                SpecValidator.bytes(resources.path("memory"), MEMORY),
                PIDS_MAX,
                SpecValidator.bytes(resources.path("disk"), DISK),
                FILES_MAX,
                timeMs(resources.path("time").asString("")),
                LOG_BYTES_MAX));
    boolean appends = spec.path("keepEntrypoint").asBoolean(false);
    return (appends ? job.with(ContainerFeature.KEEP_ENTRYPOINT) : job)
        .withGpus(resources.path("gpu").path("count").asInt(0))
        .withServe(serve)
        .startedIn(spec.path("workingDirectory").asString(""));
  }

  /** Returns the declared outputs, or by default one file named {@code result}. */
  private static List<ContainerJob.Output> outputs(JsonNode spec) {
    long disk = SpecValidator.bytes(spec.at("/resources/disk"), DISK);
    List<ContainerJob.Output> outputs = new ArrayList<>();
    for (JsonNode output : spec.path("outputs")) {
      outputs.add(
          new ContainerJob.Output(
              output.path("path").asString("").substring(OUT.length()),
              OUTPUT_FILES_MAX,
              SpecValidator.bytes(output.path("bytesMax"), disk)));
    }
    return outputs.isEmpty() ? List.of(new ContainerJob.Output("result", 1, disk)) : outputs;
  }

  private static HardwareWish hardware(JsonNode gpu) {
    List<String> models = new ArrayList<>();
    gpu.path("models").forEach(model -> models.add(model.asString("")));
    return new HardwareWish(
        models,
        gpu.path("count").asInt(0),
        SpecValidator.bytes(gpu.path("vramMin"), 0),
        SpecValidator.bytes(gpu.path("vramMax"), Long.MAX_VALUE),
        gpu.path("computeCapabilityMin").asString(""),
        gpu.path("tee").asString("none"),
        0,
        gpu.path("confirmed").asBoolean(false));
  }

  private static long deleteAfterS(String time) {
    return time.isEmpty() ? 0 : timeMs(time) / 1_000;
  }

  private static SortedMap<String, Path> files(
      JsonNode spec, boolean container, Function<String, Path> content) {
    SortedMap<String, Path> out = new TreeMap<>();
    for (JsonNode input : spec.path("inputs")) {
      String name = input.path("name").asString("");
      Path file = content.apply(name);
      if (input.has("root") || input.has("bytes")) {
        ContentHasher _ = content(input, file);
      }
      String path = input.path("path").asString("");
      out.put(container ? path.substring(IN.length()) : name, file);
    }
    if (!container && out.size() != 1) {
      throw new ConsumerException(
          "INPUT_COUNT", "An embedding job takes one text, but has " + out.size() + " inputs.");
    }
    return out;
  }

  /** Hashes a file, and checks its length and root against any that the input declares. */
  public static ContentHasher content(JsonNode input, Path file) {
    ContentHasher got = hash(file);
    long bytes = input.path("bytes").asLong(got.length());
    Bytes32 root = Bytes32.fromHex(input.path("root").asString(got.root().hex()));
    if (got.length() != bytes || !got.root().equals(root)) {
      throw new ConsumerException(
          "WRONG_INPUT",
          "Input %s must have %d bytes with content root %s, but has %d with %s."
              .formatted(input.path("name").asString(""), bytes, root, got.length(), got.root()));
    }
    return got;
  }

  private static ContentHasher hash(Path file) {
    ContentHasher hasher = new ContentHasher();
    try (InputStream in = Files.newInputStream(file)) {
      long _ = in.transferTo(hasher);
      return hasher;
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  private static long regions(JsonNode spec) {
    long bits = 0;
    for (JsonNode region : spec.path("regions")) {
      bits |= 1L << region.asInt(0);
    }
    return bits;
  }

  /** Parses a size in bytes, such as {@code 256MiB}, {@code 4Gi}, {@code 4GB} or a plain number. */
  public static long size(String text) {
    return Quantities.bytes(text)
        .orElseThrow(() ->
            new ConsumerException(
                "MALFORMED_SIZE", "Specify a size such as 256MiB or 4Gi, not " + text + "."));
  }

  /** Parses a duration, such as {@code 90s}, {@code 5m} or {@code 1h30m}, into milliseconds. */
  public static long timeMs(String text) {
    return 1_000
        * Quantities.seconds(text)
            .orElseThrow(() ->
                new ConsumerException(
                    "MALFORMED_TIME", "Specify a time such as 90s or 1h30m, not " + text + "."));
  }
}
