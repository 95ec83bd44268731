package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.RunFolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls podman on the agent's own store. */
public record Podman(ContainerHome home, PodmanSetup setup) {
  public static final Duration TIMEOUT = Duration.ofMinutes(2);
  public static final String JOURNAL_LABEL = "network.assay.journal";
  public static final String RUN_LABEL = "network.assay.run";

  private static final Logger LOG = LoggerFactory.getLogger(Podman.class);
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(5);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

  public Commands.Answer run(String... words) throws SandboxException, InterruptedException {
    return Commands.run(setup.environment(), TIMEOUT, setup.command(List.of(words)));
  }

  public String must(String... words) throws SandboxException, InterruptedException {
    return output(words[0], run(words));
  }

  public static String output(String what, Commands.Answer answer) throws SandboxException {
    if (!answer.ok()) {
      throw new SandboxException(
          "podman " + what + " failed with " + answer.exitCode() + ": " + answer.complaint());
    }
    return answer.out().strip();
  }

  public List<String> identity(RunFolder folder, String suffix) {
    return List.of(
        "--name=" + name(folder) + suffix,
        "--label=" + JOURNAL_LABEL + "=" + home.journalId(),
        "--label=" + RUN_LABEL + "=" + folder.run());
  }

  public String name(RunFolder folder) {
    return "assay-" + home.journalId() + "-" + folder.run();
  }

  public String inspect(String id, String format) throws SandboxException, InterruptedException {
    return output("inspect", tryInspect(id, format));
  }

  /**
   * Podman can fail for a while, for example on a full disk, and its containers run on. This fails
   * only if the container is gone, or after {@link #OUTAGE_MAX}.
   */
  public Commands.Answer tryInspect(String id, String format)
      throws SandboxException, InterruptedException {
    long startNs = System.nanoTime();
    while (true) {
      Commands.Answer answer = run("inspect", "--type=container", "--format=" + format, id);
      if (answer.ok()
          || answer.err().contains("no such container")
          || System.nanoTime() - startNs > OUTAGE_MAX.toNanos()) {
        return answer;
      }
      LOG.warn("podman inspect failed and will be retried: {}", answer.complaint());
      Thread.sleep(RETRY_PAUSE);
    }
  }

  public Path upper(String id) throws SandboxException, InterruptedException {
    return Path.of(inspect(id, "{{.GraphDriver.Data.UpperDir}}"));
  }

  public long pid(String id) throws SandboxException, InterruptedException {
    return Long.parseLong(inspect(id, "{{.State.Pid}}"));
  }

  public Optional<String> seed(VolumeSeeds seeds, String id)
      throws SandboxException, IOException, InterruptedException {
    return seeds.empty().isEmpty() ? Optional.empty() : seeds.copy(upper(id));
  }

  /** Unlike podman, runc also kills a container that has not started. */
  public void kill(String id) throws SandboxException, InterruptedException {
    Commands.Answer _ = Commands.run(Map.of(), TIMEOUT, List.of("runc", "kill", id, "KILL"));
  }

  /** Read from the store, because podman shows no health check for an image in OCI format. */
  public JsonNode imageConfig(String image) throws IOException {
    String name =
        "="
            + Base64.getEncoder()
                .encodeToString(("sha256:" + image).getBytes(StandardCharsets.UTF_8));
    Path file = home.state().resolve("podman/overlay-images").resolve(image).resolve(name);
    return JsonMapper.shared().readTree(Files.readAllBytes(file)).path("config");
  }
}
