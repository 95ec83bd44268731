package network.assay.coordinator.client.rental.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.SecretBackup;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.rental.internal.RentalStore.VolumeKeys;
import tools.jackson.databind.JsonNode;

/** Finds a volume's secrets: in the orders folder, the wallet's other folders, or its backups. */
public final class VolumeKeyring implements AutoCloseable {
  /** With its suffix, a unique name is still a valid name. */
  private static final int STEM_CHARS_MAX = 54;

  private final URI coordinator;
  private final CoordinatorApi api;
  private final Address owner;
  private final Optional<WalletCipher> cipher;
  private final Path orders;
  private final List<Path> otherFolders;
  private final RentalStore store;
  private final SecretBackup policy;

  /** What is encrypted. It includes the name, so that the coordinator cannot swap two volumes. */
  record Content(String name, VolumeKeys keys) {
    /** Two folders can each create a volume of one name before either has rented it. */
    String uniqueName() {
      return name.substring(0, Math.min(name.length(), STEM_CHARS_MAX))
          + "."
          + RentalTerms.hash(keys.token()).substring(2, 10);
    }
  }

  /**
   * A volume in a list.
   *
   * @param recoverable whether the wallet's key alone opens it
   * @param storedBytes of all its snapshots; released coordinators do not state it
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record Listed(String name, boolean recoverable, Optional<Long> storedBytes) {}

  public VolumeKeyring(
      URI coordinator,
      Address owner,
      Optional<WalletCipher> cipher,
      Path orders,
      List<Path> otherFolders,
      SecretBackup policy)
      throws IOException {
    this.store = new RentalStore(orders);
    this.coordinator = coordinator;
    this.api = new CoordinatorApi(coordinator);
    this.owner = owner;
    this.cipher = cipher;
    this.orders = orders;
    this.otherFolders = otherFolders;
    this.policy = policy;
  }

  public List<Listed> list() throws IOException {
    List<Content> backups = backups();
    Set<VolumeKeys> recoverable = backups.stream().map(Content::keys).collect(Collectors.toSet());
    Map<VolumeKeys, String> names = new HashMap<>();
    List<Content> others = elsewhere(backups);
    for (Content other : others) {
      boolean isShared = isLocal(other.name()) || named(other.name(), others).size() > 1;
      names.put(other.keys(), isShared ? other.uniqueName() : other.name());
    }
    inFolder(orders).forEach(local -> names.put(local.keys(), local.name()));
    return names.entrySet().stream()
        .map(each ->
            new Listed(
                each.getValue(),
                recoverable.contains(each.getKey()),
                client(each.getKey()).storedBytes()))
        .sorted(Comparator.comparing(Listed::name))
        .toList();
  }

  public Optional<VolumeClient> find(String name) throws IOException {
    if (isLocal(name)) {
      return Optional.of(client(store.volume(name)));
    }
    List<Content> found = named(name, elsewhere(backups()));
    if (found.size() > 1) {
      throw new ConsumerException(
          "AMBIGUOUS_VOLUME",
          "Several volumes are called %s. Name one of %s."
              .formatted(name, found.stream().map(Content::uniqueName).toList()));
    }
    return found.stream().findFirst().map(volume -> client(volume.keys()));
  }

  /** Deletes a volume's data, and then its secrets in the wallet's orders folders. */
  public void delete(String name, VolumeClient volume) throws IOException {
    boolean isKnown =
        volume.storedBytes().orElse(0L) > 0
            || backups().stream().anyMatch(each -> each.keys().equals(volume.keys()));
    volume.delete();
    if (!isKnown) {
      throw new ConsumerException(
          "NO_SUCH_FILE",
          "This wallet has no data of %s on this network. Its key was kept, in case it is another's: %s"
              .formatted(name, store.volumeFile(name)));
    }
    if (cipher.isPresent()) {
      Files.deleteIfExists(backupFile(cipher.get(), volume.keys()));
    }
    for (Path folder : Stream.concat(Stream.of(orders), otherFolders.stream()).toList()) {
      for (Content each : inFolder(folder)) {
        if (each.keys().equals(volume.keys())) {
          RentalStore holder = new RentalStore(folder);
          Files.deleteIfExists(holder.uploadsFile(each.name()));
          Files.delete(holder.volumeFile(each.name()));
        }
      }
    }
  }

  /** The secrets for a volume's next rental. They are created if the wallet has no such volume. */
  public VolumeKeys forRental(String name, Consumer<String> say) throws IOException {
    Optional<VolumeClient> found = find(name);
    VolumeKeys keys =
        found
            .map(VolumeClient::keys)
            .orElseGet(() -> new VolumeKeys(RentalStore.newToken(), RentalStore.newToken()));
    if (isLocal(name)) {
      warnOfNamesakes(name, keys, say);
    } else {
      found.ifPresent(volume -> volume.requireUnused(name));
      if (found.isEmpty() || backups().stream().anyMatch(each -> each.keys().equals(keys))) {
        prepareBackup(new Content(name, keys));
      }
      RentalStore.write(store.volumeFile(name), CoordinatorApi.JSON.writeValueAsString(keys));
      found.ifPresent(_ -> say.accept("Recovered the volume " + name + "."));
    }
    if (!policy.stores() && cipher.isPresent()) {
      Files.deleteIfExists(backupFile(cipher.get(), keys));
      if (backups().stream().anyMatch(each -> each.keys().equals(keys))) {
        say.accept(
            "Warning: this volume already has a backup, so the wallet's key opens its new data too. Use a new volume.");
      }
    }
    if (found.map(VolumeClient::isBlank).orElse(true)) {
      say.accept("The volume " + name + " is new and empty.");
    }
    return keys;
  }

  private void warnOfNamesakes(String name, VolumeKeys keys, Consumer<String> say)
      throws IOException {
    named(name, elsewhere(backups())).stream()
        .filter(other -> !other.keys().equals(keys))
        .forEach(other ->
            say.accept(
                "Warning: this wallet has another volume of that name. To use it, give --volume "
                    + other.uniqueName()));
  }

  /** A volume gets its backup only here, so one that was created without it never gets one. */
  private void prepareBackup(Content volume) throws IOException {
    if (policy.stores() && cipher.isPresent()) {
      RentalStore.write(
          backupFile(cipher.get(), volume.keys()),
          cipher.get().encrypt(WalletCipher.VOLUMES, volume));
    }
  }

  private Path backupFile(WalletCipher wallet, VolumeKeys keys) {
    return orders.resolve(wallet.volumeFile(RentalTerms.hash(keys.token())));
  }

  private boolean isLocal(String name) {
    return Files.exists(store.volumeFile(name));
  }

  /** Another folder may also hold volumes that have expired, or that are another wallet's. */
  private List<Content> elsewhere(List<Content> backups) throws IOException {
    Map<VolumeKeys, Content> found = new LinkedHashMap<>();
    backups.forEach(backup -> found.put(backup.keys(), backup));
    for (Path folder : otherFolders) {
      for (Content volume : inFolder(folder)) {
        if (!found.containsKey(volume.keys()) && !client(volume.keys()).isBlank()) {
          found.put(volume.keys(), volume);
        }
      }
    }
    return List.copyOf(found.values());
  }

  private static List<Content> inFolder(Path folder) throws IOException {
    List<Content> volumes = new ArrayList<>();
    Path rentals = folder.resolve("rentals");
    if (Files.isDirectory(rentals)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(rentals, "[!.]*.volume")) {
        for (Path file : files) {
          String name = file.getFileName().toString().replaceFirst("\\.volume$", "");
          volumes.add(
              new Content(
                  name, CoordinatorApi.JSON.readValue(Files.readString(file), VolumeKeys.class)));
        }
      }
    }
    return volumes;
  }

  private static List<Content> named(String name, List<Content> volumes) {
    return volumes.stream()
        .filter(each -> each.name().equals(name) || each.uniqueName().equals(name))
        .toList();
  }

  /** An outage is an error, because taking it for "no volumes" would start an empty one. */
  private List<Content> backups() {
    try {
      return cipher.map(this::fetch).orElse(List.of());
    } catch (ConsumerException e) {
      if (WalletCipher.isUnsupported(e.reason())) {
        return List.of();
      }
      throw e;
    }
  }

  private List<Content> fetch(WalletCipher wallet) {
    JsonNode answer = api.post("/v1/backups/volumes", wallet.request(WalletCipher.VOLUMES));
    JsonNode stored = answer.path("ciphertextsBase64");
    List<Content> valid =
        stored
            .valueStream()
            .flatMap(text ->
                wallet.decrypt(WalletCipher.VOLUMES, text.asString(""), Content.class).stream())
            .toList();
    if (valid.size() < stored.size()) {
      policy.notices().accept("Warning: a damaged or forged backup of a volume was ignored.");
    }
    if (stored.size() == answer.path("limit").asInt(-1)) {
      policy
          .notices()
          .accept(
              "Warning: only the "
                  + stored.size()
                  + " most recently rented volumes are recovered.");
    }
    return valid;
  }

  private VolumeClient client(VolumeKeys keys) {
    return new VolumeClient(coordinator, api, owner, keys);
  }

  @Override
  public void close() {
    api.close();
  }
}
