package network.assay.coordinator.client.rental.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import tools.jackson.databind.JsonNode;

/** The owner's side of one volume. */
public record VolumeClient(
    URI coordinator, CoordinatorApi api, Address owner, RentalStore.VolumeKeys keys) {
  /** restic's address of it, with the owner's secret. */
  public String repository() {
    return "rest:%s://%s:%s@%s/v1/volume/"
        .formatted(
            coordinator.getScheme(), owner.hex(), keys.token(), coordinator.getRawAuthority());
  }

  /** What the wallet can still store; empty if the coordinator does not say. */
  public OptionalLong freeBytes() {
    try {
      return OptionalLong.of(post("state").path("freeBytes").asLong(0));
    } catch (ConsumerException _) {
      return OptionalLong.empty();
    }
  }

  /** What its snapshots take; empty if the coordinator does not say. */
  Optional<Long> storedBytes() {
    try {
      return post("state").optional("storedBytes").map(JsonNode::asLong);
    } catch (ConsumerException _) {
      return Optional.empty();
    }
  }

  /** Deletes all its snapshots, and the coordinator's backup of its secrets. */
  void delete() {
    try {
      JsonNode _ = post("delete");
    } catch (ConsumerException e) {
      if (WalletCipher.isUnsupported(e.reason())) {
        throw new ConsumerException(
            "CANNOT_PRUNE",
            "This coordinator cannot delete volumes. Remove the snapshots with restic forget, and then use --prune.",
            e);
      }
      throw e;
    }
  }

  /** Whether the coordinator says that it has nothing saved, as after its expiry. */
  boolean isBlank() {
    try {
      return post("state").path("blank").asBoolean(false);
    } catch (ConsumerException _) {
      return false;
    }
  }

  /** Another rental of the volume would end the one that runs. */
  void requireUnused(String name) {
    String order = post("state").path("usedBy").asString("");
    if (!order.isEmpty()) {
      throw new ConsumerException(
          "VOLUME_IN_USE",
          "A running rental has the volume %s. Stop it first: assay job stop %s"
              .formatted(name, Bytes32.fromHex(order)));
    }
  }

  /** Changes the size that is reserved for the rental that has the volume. */
  public void resize(long sizeBytes) {
    JsonNode _ = post("resize/" + sizeBytes);
  }

  /** Returns the volume to its state before this rental. */
  public void undo(Bytes32 orderHash) {
    JsonNode _ = post("undo/" + orderHash.hex());
  }

  /** Deletes all but the newest snapshot of finished rentals, if the volume is intact. */
  public void prune(Consumer<String> progress) throws IOException, InterruptedException {
    List<String> snapshots =
        post("state")
            .path("snapshots")
            .valueStream()
            .map(id -> id.asString(""))
            .filter(id -> id.matches("[0-9a-f]{64}"))
            .toList();
    restic(List.of("unlock"), progress);
    restic(List.of("check"), progress);
    if (snapshots.size() > 1) {
      restic(
          Stream.concat(Stream.of("forget"), snapshots.stream().limit(snapshots.size() - 1L))
              .toList(),
          progress);
    }
    // Repacking needs room, so whole files go first.
    restic(List.of("prune", "--max-repack-size=1"), progress);
    JsonNode _ = post("prune");
    restic(List.of("prune"), progress);
  }

  private void restic(List<String> arguments, Consumer<String> progress)
      throws IOException, InterruptedException {
    progress.accept("Running restic " + arguments.getFirst() + ".");
    Process restic = start(arguments);
    try (BufferedReader lines = restic.inputReader(UTF_8)) {
      lines
          .lines()
          .map(line -> PrintableText.of(line.replace(keys.token(), "***"), " "))
          .forEach(progress);
    }
    if (restic.waitFor() != 0) {
      throw new ConsumerException(
          "CANNOT_PRUNE",
          "restic %s failed. If a snapshot holds the lock, try again. If a rental has damaged the volume, use --undo RENTAL."
              .formatted(arguments.getFirst()));
    }
  }

  private Process start(List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder("restic", "--quiet").redirectErrorStream(true);
    builder.command().addAll(arguments);
    builder.environment().keySet().removeIf(name -> name.matches("RESTIC_(PASSWORD|REPOSITORY).*"));
    builder
        .environment()
        .putAll(Map.of("RESTIC_REPOSITORY", repository(), "RESTIC_PASSWORD", keys.password()));
    try {
      return builder.start();
    } catch (IOException e) {
      throw new ConsumerException(
          "CANNOT_PRUNE", "Install restic, for example with: apt install restic", e);
    }
  }

  private JsonNode post(String action) {
    return api.post(
        "/v1/volumes/" + action,
        CoordinatorApi.JSON
            .createObjectNode()
            .put("consumer", owner.hex())
            .put("token", keys.token()));
  }

  @Override
  public String toString() {
    return "a volume of " + owner;
  }
}
