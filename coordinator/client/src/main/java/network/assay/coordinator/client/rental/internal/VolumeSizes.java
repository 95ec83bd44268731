package network.assay.coordinator.client.rental.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import tools.jackson.databind.JsonNode;

/** Decides for how many bytes of files a rental's order reserves space. */
public record VolumeSizes(CoordinatorApi api, Address wallet) {
  /** Below this, a service gets no volume unless its owner asks for one. */
  private static final long USEFUL_BYTES_MIN = 64 << 20;

  /** Holds a checkpoint of 4 GB and its next version. More must be asked for. */
  private static final long DEFAULT_BYTES_MAX = 12L << 30;

  private static final String FREE_SPACE =
      " To free earlier snapshots, run: assay rent volume NAME --prune";

  /**
   * What the coordinator offers a volume.
   *
   * @param reserved the size that it has now, or 0
   */
  record Room(long sizeMax, long reserved) {
    /** Half of what fits leaves room for the wallet's other volumes and inputs. */
    long byDefault(long diskBytes) {
      return Math.min(Math.min(diskBytes, DEFAULT_BYTES_MAX), sizeMax / 2);
    }

    /** A service's next machine keeps the size of the last one, which its owner may have raised. */
    long forSuccessor(long size) {
      return Math.min(sizeMax, Math.max(reserved, size));
    }
  }

  /** Whether a volume that does not exist yet would get a useful size. */
  public boolean hasRoomForAnother() {
    return room(Bytes32.ZERO.hex())
        .filter(room -> room.byDefault(USEFUL_BYTES_MIN) == USEFUL_BYTES_MIN)
        .isPresent();
  }

  /** Refuses a {@code --volume-size} that cannot be granted now. */
  public void requireGranted(ContainerJob job) {
    requireGranted(job, room(job));
  }

  private static void requireGranted(ContainerJob job, Optional<Room> room) {
    Optional<Long> wanted = wanted(job);
    if (wanted.isPresent() && room.isEmpty()) {
      throw new ConsumerException(
          "QUOTA_EXCEEDED", "This coordinator reserves no space. Leave out --volume-size.");
    }
    if (wanted.isPresent() && wanted.get() > room.get().sizeMax()) {
      throw new ConsumerException(
          "QUOTA_EXCEEDED",
          "The coordinator can reserve a --volume-size of at most %dMiB for this wallet. Nothing was paid.%s"
              .formatted(room.get().sizeMax() >> 20, FREE_SPACE));
    }
  }

  /** The forms with the size to reserve. */
  List<JobRequest> reserving(List<JobRequest> forms, Consumer<String> say) {
    ContainerJob job = forms.getFirst().container().orElseThrow();
    Optional<Room> room = room(job);
    // A service that moves must start again, even with less space.
    boolean isService = job.has(ContainerFeature.HTTP_SERVICE);
    if (!isService) {
      requireGranted(job, room);
    }
    if (room.isEmpty()) {
      say.accept(
          "Warning: this coordinator reserves no space, so the volume's snapshots can fail.");
      return forms;
    }
    long diskBytes = job.limits().diskBytes();
    long first = wanted(job).orElse(room.get().byDefault(diskBytes));
    long size = isService ? room.get().forSuccessor(first) : first;
    say.accept(describe(size, wanted(job).orElse(diskBytes)));
    return forms.stream().map(form -> withSize(form, size)).toList();
  }

  private static String describe(long size, long wanted) {
    return size >= wanted
        ? "Reserving space for a volume of " + Resource.DISK.format(size) + "."
        : "Reserving space for a volume of %d MiB, not %s. More is saved only while your storage quota has room. See --volume-size."
            .formatted(size >> 20, Resource.DISK.format(wanted));
  }

  private static JobRequest withSize(JobRequest form, long size) {
    ContainerJob job = form.container().orElseThrow();
    Map<String, String> env = new HashMap<>(job.env());
    env.put(RentalTerms.VOLUME_SIZE, Long.toString(size));
    return form.running(MachineTemplate.changed(job, env, job.limits().timeS()));
  }

  /** The size that {@code --volume-size} asks for. */
  public static Optional<Long> wanted(ContainerJob job) {
    return Optional.ofNullable(job.env().get(RentalTerms.VOLUME_SIZE)).map(Long::parseLong);
  }

  private Optional<Room> room(ContainerJob job) {
    return room(Objects.requireNonNull(job.env().get(RentalTerms.VOLUME)));
  }

  /** Empty for a coordinator of release 0.5.0 or earlier. */
  private Optional<Room> room(String tokenHash) {
    try {
      JsonNode room = api.get("/v1/volumes/room/" + wallet.hex() + "/" + tokenHash);
      return Optional.of(
          new Room(room.path("sizeMaxBytes").asLong(0), room.path("sizeBytes").asLong(0)));
    } catch (ConsumerException e) {
      if (WalletCipher.isUnsupported(e.reason())) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
