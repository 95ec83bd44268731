package network.assay.testchain.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.ProviderSetup;

/**
 * A development network whose roles die: coordinator and agents are processes of their own, the
 * coordinator's database is one, too, and so is the chain; the oracles live on, here.
 */
final class KilledNetwork implements AutoCloseable {
  /** A role that is up is left alone for so long: a network that never works proves nothing. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final int CHAIN_AWAY_MS_MAX = 1_500;
  private static final Pattern UP = Pattern.compile("(is up;|consumers  http)");

  /** Who may die. */
  enum Victim {
    AGENT,
    COORDINATOR,
    CONTAINER_RUNTIME,
    DATABASE,
    CHAIN
  }

  /** A role and when it began. */
  private static final class Life {
    private final Role role;
    private boolean up;
    private long upAtNanos;
    private boolean over;

    Life(Role role) {
      this.role = role;
    }

    /** Kills it where it has been up for a while, and begins it again. */
    synchronized boolean kill() throws IOException {
      if (!up || System.nanoTime() - upAtNanos < GRACE.toNanos()) {
        return false;
      }
      role.kill();
      begin();
      return true;
    }

    private void begin() throws IOException {
      up = false;
      role.restart();
    }

    /** What ended by itself, as where the chain was away at its start, is started again. */
    synchronized void supervise() throws IOException {
      if (!over && !role.isAlive()) {
        begin();
      } else if (!up && role.said(UP).isPresent()) {
        up = true;
        upAtNanos = System.nanoTime();
      }
    }

    synchronized void end() {
      over = true;
      role.close();
    }
  }

  private final Devnet devnet;
  private final List<Path> boxes;
  private final Random random;
  private final SeparateRoles roles;
  private final List<Life> agents = new ArrayList<>();
  private final Life coordinator;
  private final RestartedChain chain;
  private volatile boolean closed;

  /**
   * Starts every role of a prepared network.
   *
   * @param boxes state folders of the agents that run containers
   */
  KilledNetwork(Devnet devnet, List<Path> boxes, Random random)
      throws IOException, InterruptedException {
    this.devnet = devnet;
    this.boxes = List.copyOf(boxes);
    this.random = random;
    this.chain = new RestartedChain(devnet);
    this.roles = new SeparateRoles(devnet);
    List<Role> all = new ArrayList<>();
    for (ProviderSetup provider : devnet.providers()) {
      all.add(roles.agent(provider.name()));
    }
    awaitUp(all);
    awaitUp(List.of(roles.coordinator()));
    this.coordinator = new Life(roles.coordinator());
    all.forEach(agent -> agents.add(new Life(agent)));
    Thread _ = Thread.ofVirtual().start(this::supervise);
  }

  private static void awaitUp(List<Role> started) throws IOException, InterruptedException {
    for (Role role : started) {
      Steps.polling("a service to start")
          .until(() -> {
            role.requireAlive();
            return role.said(UP).isPresent();
          });
    }
  }

  /** Kills somebody; false where nobody of this kind is there to be killed now. */
  boolean kill(Victim victim) throws IOException, InterruptedException {
    return switch (victim) {
      case AGENT -> agents.get(random.nextInt(agents.size())).kill();
      case COORDINATOR -> coordinator.kill();
      case CONTAINER_RUNTIME -> killContainer();
      case DATABASE -> killDatabase(devnet);
      case CHAIN -> {
        chain.restart(random.nextInt(CHAIN_AWAY_MS_MAX));
        yield true;
      }
    };
  }

  /** The postmaster itself, by the number in its own file, also while it starts. */
  static boolean killDatabase(Devnet devnet) {
    try {
      Path file = devnet.layout().coordinator().resolve("postgres/data/postmaster.pid");
      String pid = Files.readString(file).lines().findFirst().orElse("").strip();
      return !pid.isEmpty()
          && ProcessHandle.of(Long.parseLong(pid))
              .map(ProcessHandle::destroyForcibly)
              .orElse(false);
    } catch (IOException notThere) {
      return false;
    }
  }

  /** Of all that keeps a stranger's container running, or is one: conmon, runc, bwrap, the work. */
  private boolean killContainer() throws IOException {
    List<ProcessHandle> all = new ArrayList<>();
    for (Path box : boxes) {
      all.addAll(running(box));
    }
    return !all.isEmpty() && all.get(random.nextInt(all.size())).destroyForcibly();
  }

  /** Processes of containers that belong to an agent's folder. */
  static List<ProcessHandle> running(Path box) throws IOException {
    Path id = box.resolve("journal-id");
    if (!Files.exists(id)) {
      return List.of();
    }
    String group = "assay-" + Files.readString(id).strip();
    return ProcessHandle.allProcesses()
        .filter(process ->
            read(process, "cgroup").contains(group)
                || (read(process, "comm").startsWith("conmon")
                    && read(process, "cmdline").contains(group)))
        .toList();
  }

  private static String read(ProcessHandle process, String what) {
    try {
      return Files.readString(
          Path.of("/proc", Long.toString(process.pid()), what), StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }

  /** Starts again what ended by itself, as an operator's service manager does. */
  private void supervise() {
    try {
      while (!closed) {
        coordinator.supervise();
        for (Life agent : agents) {
          agent.supervise();
        }
        Thread.sleep(500);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the agents as their operators would. */
  void stopAgents() {
    agents.forEach(Life::end);
  }

  @Override
  public void close() {
    closed = true;
    stopAgents();
    coordinator.end();
    roles.close();
    chain.close();
  }
}
