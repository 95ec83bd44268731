package network.assay.agent.runtime.container.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.support.AtomicWriter;

/** Puts the newest readable snapshot of a volume on a rental's disk. */
record VolumeRestore(Restic restic, long diskBytes) {
  private static final int FALLBACKS_MAX = 4;
  private static final String NO_SPACE = "o space left on device";

  /** Only these errors justify an older snapshot. A failed connection must not cost any work. */
  private static final Pattern DAMAGE =
      Pattern.compile(
          "ciphertext|invalid data|too s(hort|mall)|not found in (repository|index)|not known"
              + "|invalid character|end of JSON|cannot unmarshal|encoding format|does not exist|out of range");

  /**
   * Restores the volume, or creates its repository.
   *
   * @return why that failed; empty if it worked
   */
  Optional<String> run() throws SandboxException, IOException, InterruptedException {
    String snapshot = restic.access().snapshot();
    for (int fallbacks = 0; !snapshot.isEmpty(); fallbacks++) {
      Commands.Answer answer = restore(snapshot);
      // A proxy's passing 404 looks like a missing file, so damage must show twice.
      boolean triedTwice = isDamage(answer) && restic.run("cat", "config", "--no-lock").ok();
      if (triedTwice) {
        clear();
        answer = restore(snapshot);
      }
      if (answer.ok()) {
        return Optional.empty();
      }
      if (answer.err().contains(NO_SPACE)) {
        return Optional.of(
            "The volume does not fit a disk of %s. Rent again with a larger --disk or --files"
                .formatted(Resource.DISK.format(diskBytes)));
      }
      if (fallbacks == FALLBACKS_MAX
          || !restic.access().prunable()
          || !triedTwice
          || !isDamage(answer)) {
        return Optional.of("The volume cannot be restored: " + restic.cause(answer));
      }
      snapshot = fallBack(snapshot);
    }
    return create();
  }

  private static boolean isDamage(Commands.Answer answer) {
    return !answer.ok()
        && DAMAGE.matcher(answer.err()).find()
        && !answer.err().contains("open config file");
  }

  private void clear() throws IOException {
    StateFiles.removeAll(restic.folder().volumes());
    Disk.share(restic.folder().volumes(), ContainerUser.OWNER);
  }

  /** An earlier rental may have created it, and ended before its first snapshot. */
  private Optional<String> create() throws SandboxException, IOException, InterruptedException {
    Commands.Answer created = restic.run("init");
    return created.ok() || restic.run("cat", "config", "--no-lock").ok()
        ? Optional.empty()
        : Optional.of("The volume cannot be created: " + restic.cause(created));
  }

  private Commands.Answer restore(String snapshot)
      throws SandboxException, IOException, InterruptedException {
    String target = "--target=" + Restic.TARGET;
    if (restic.restoresHoles()) {
      return restic.run("restore", snapshot, target, "--no-lock", "--sparse");
    }
    return new SparseRestore(restic, snapshot, diskBytes).run();
  }

  /** Has the store set the damaged uploads aside, and returns the snapshot that is newest then. */
  private String fallBack(String damaged)
      throws SandboxException, IOException, InterruptedException {
    clear();
    String login =
        Base64.getEncoder().encodeToString(("rental:" + restic.access().token()).getBytes(UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(restic.store().resolve("/v1/volume/damaged/" + damaged))
            .header("Authorization", "Basic " + login)
            .timeout(Duration.ofSeconds(30))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    String next = send(request);
    AtomicWriter.STATE.write(
        restic.folder().restored(),
        "An earlier provider left damaged files in the volume, so %s."
            .formatted(
                next.isEmpty()
                    ? "it starts empty"
                    : "the snapshot " + next.substring(0, 8) + " was restored"));
    return next;
  }

  private static String send(HttpRequest request)
      throws SandboxException, IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response =
          http.send(
              request,
              HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), 4_096));
      if (response.statusCode() != 200 || !response.body().matches("([0-9a-f]{64})?")) {
        throw new SandboxException(
            "The volume is damaged, and its store has no earlier state of it.");
      }
      return response.body();
    }
  }
}
