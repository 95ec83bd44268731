package network.assay.agent.app.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The faults and warnings of the GPUs. Faults are stored, so a restart does not clear them. */
public final class GpuFaults {
  private static final Logger LOG = LoggerFactory.getLogger(GpuFaults.class);

  /** For each GPU, so that one with a rising error count cannot hide another's fault. */
  private static final int FAULTS_MAX = 64;

  public static final String FILE_NAME = "gpu-faults.json";

  private static final long CHECK_TIMEOUT_S = 5;

  /**
   * The file's content.
   *
   * @param cleared faults that the operator cleared while the driver still reports them
   */
  record State(List<GpuFault> active, List<GpuFault> cleared) {}

  private final Path file;
  private volatile State state;
  private volatile Map<String, Set<GpuWarning>> warnings = Map.of();
  private volatile CountDownLatch nextCheck = new CountDownLatch(1);

  public GpuFaults(Path dataFolder) {
    this.file = dataFolder.resolve(FILE_NAME);
    try {
      state =
          Files.exists(file)
              ? Json.read(Files.readAllBytes(file), State.class, file.toString())
              : new State(List.of(), List.of());
    } catch (IOException | JsonProblem e) {
      throw new ConfigProblem(
          "Cannot read %s: %s. Check the GPUs, and delete the file."
              .formatted(file, e.getMessage()),
          e);
    }
  }

  public List<GpuFault> active() {
    return state.active();
  }

  public boolean isActive() {
    return !active().isEmpty();
  }

  /** The GPUs that have a fault. */
  public Set<String> failed() {
    return active().stream().map(GpuFault::gpu).collect(Collectors.toCollection(TreeSet::new));
  }

  /** This GPU's first fault. */
  public Optional<String> fault(String gpu) {
    return of(gpu).findFirst().map(GpuFault::detail);
  }

  Stream<GpuFault> of(String gpu) {
    return active().stream().filter(fault -> fault.gpu().equals(gpu));
  }

  Set<GpuWarning> warnings(String gpu) {
    return warnings.getOrDefault(gpu, Set.of());
  }

  /** How many GPUs have this warning. */
  public long count(GpuWarning warning) {
    return warnings.values().stream().filter(all -> all.contains(warning)).count();
  }

  /** What is wrong with each GPU, and what to do about it; empty if nothing is. */
  public String summary() {
    List<String> sentences = new ArrayList<>();
    for (String gpu : failed()) {
      fault(gpu).ifPresent(detail -> sentences.add("GPU fault on " + gpu + ": " + detail + "."));
    }
    if (isActive()) {
      sentences.add("Reset the GPU, or reboot if it is lost. Then run assay agent faults --clear.");
    }
    warnings.forEach((gpu, all) -> all.forEach(warning -> sentences.add(advice(gpu, warning))));
    return String.join(" ", sentences);
  }

  private static String advice(String gpu, GpuWarning warning) {
    return "%s takes no new rental, because %s: %s."
        .formatted(gpu, warning.detail(), warning.remedy());
  }

  /** Replaces the warnings of all GPUs. */
  void warn(Map<String, Set<GpuWarning>> found) {
    found.forEach((gpu, all) ->
        all.stream()
            .filter(warning -> !warnings(gpu).contains(warning))
            .forEach(warning -> LOG.warn("{}", advice(gpu, warning))));
    warnings = new TreeMap<>(found);
  }

  void awaitNextCheck() throws InterruptedException {
    boolean _ = nextCheck.await(CHECK_TIMEOUT_S, TimeUnit.SECONDS);
  }

  /** Records what one check of all GPUs found. */
  synchronized void observe(List<GpuFault> found) {
    update(
        activeWith(found),
        state.cleared().stream().filter(fault -> contains(found, fault)).toList());
    CountDownLatch done = nextCheck;
    nextCheck = new CountDownLatch(1);
    done.countDown();
  }

  /** Records GPUs that no check can reach. */
  synchronized void lose(List<String> gpus, String detail) {
    long nowS = Instant.now().getEpochSecond();
    List<GpuFault> lost =
        gpus.stream().map(gpu -> new GpuFault(gpu, GpuFault.Kind.LOST, detail, nowS)).toList();
    update(activeWith(lost), state.cleared());
  }

  synchronized void forget(Predicate<GpuFault> isOver) {
    update(state.active().stream().filter(isOver.negate()).toList(), state.cleared());
  }

  private List<GpuFault> activeWith(List<GpuFault> found) {
    List<GpuFault> added =
        found.stream()
            .filter(fault -> !contains(state.active(), fault) && !contains(state.cleared(), fault))
            .filter(fault -> of(fault.gpu()).count() < FAULTS_MAX)
            .toList();
    added.forEach(
        fault -> LOG.error("GPU fault on {}: {}. It is withdrawn.", fault.gpu(), fault.detail()));
    return Stream.concat(state.active().stream(), added.stream()).toList();
  }

  /** Lets the agent offer again. A new error, or a GPU that is still lost, withdraws it again. */
  public synchronized void clear() {
    Stream<GpuFault> persisting = state.active().stream().filter(GpuFault::persists);
    update(List.of(), Stream.concat(state.cleared().stream(), persisting).toList());
    LOG.info("The operator cleared the GPU faults.");
  }

  private static boolean contains(List<GpuFault> faults, GpuFault fault) {
    return faults.stream().anyMatch(fault::isSameAs);
  }

  private void update(List<GpuFault> active, List<GpuFault> cleared) {
    State next = new State(active, cleared);
    if (next.equals(state)) {
      return;
    }
    state = next; // first, so that a full disk does not keep a faulty GPU on offer
    try {
      AtomicWriter.DURABLE.write(file, Json.writePretty(next).getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file + ".", e);
    }
  }
}
