package network.assay.agent.app.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The faults that keep the offers withdrawn. They are stored, so a restart does not clear them. */
public final class GpuFaults {
  private static final Logger LOG = LoggerFactory.getLogger(GpuFaults.class);
  private static final int FAULTS_MAX = 64;

  /**
   * The file's content.
   *
   * @param cleared faults that the operator cleared while the driver still reports them
   */
  record State(List<GpuFault> active, List<GpuFault> cleared) {}

  private final Path file;
  private volatile State state;

  public GpuFaults(Path dataFolder) {
    this.file = dataFolder.resolve("gpu-faults.json");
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

  /** The first fault and what to do about it; empty if there is none. */
  public String summary() {
    return active().stream()
        .findFirst()
        .map(fault ->
            "GPU fault on %s: %s. Offers are withdrawn until you run assay agent faults --clear."
                .formatted(fault.gpu(), fault.detail()))
        .orElse("");
  }

  /** Records what one check of all GPUs found. */
  synchronized void observe(List<GpuFault> found) {
    List<GpuFault> added =
        found.stream()
            .filter(fault -> !contains(state.active(), fault) && !contains(state.cleared(), fault))
            .limit(Math.max(0, FAULTS_MAX - state.active().size()))
            .toList();
    added.forEach(fault ->
        LOG.error("GPU fault on {}: {}. Offers are withdrawn.", fault.gpu(), fault.detail()));
    update(
        Stream.concat(state.active().stream(), added.stream()).toList(),
        state.cleared().stream().filter(fault -> contains(found, fault)).toList());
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
