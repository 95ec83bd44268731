package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.support.AtomicWriter;

/**
 * Replaces the keys of the team's nodes that have lost their data. New keys wait in a hidden folder
 * until they are proposed. The old ones then move to {@code lost/ADDRESS}, where nothing starts
 * them.
 */
record LostKeys(TeamFolder folder) {
  private static final String ENTRY = "entry.json";

  private record Replacement(Address old, NetworkFile.Oracle node) {}

  private Path staged(String role) {
    return folder.root().resolve(".assay/recovery").resolve(role);
  }

  private Path lost() {
    return folder.root().resolve("lost");
  }

  boolean hasBegun() {
    return Files.exists(staged(""));
  }

  /** A repeat keeps the keys that it has created. */
  void create(Seat seat, HostPort address) throws IOException {
    Path staged = Files.createDirectories(staged(seat.name()));
    if (!Files.exists(staged.resolve(ENTRY))) {
      var node =
          new NetworkFile.Oracle(
              Optional.of(seat.name()),
              KeyFiles.loadOrGenerate(staged.resolve("oracle.key"), Optional.empty()).address(),
              NodeCertificate.loadOrGenerate(staged.resolve("tls.pem")).pin(),
              Optional.of(address.toString()));
      Address old = folder.account(seat.name() + "/oracle.key");
      AtomicWriter.DURABLE.write(staged.resolve(ENTRY), Json.write(new Replacement(old, node)));
    }
  }

  /** Without its journal, the old device could sign two totals for one session. */
  void createDevice() throws IOException {
    Path staged = Files.createDirectories(staged(TeamFolder.PROVIDER));
    if (!Files.exists(staged.resolve(ENTRY))) {
      var _ = KeyFiles.loadOrGenerate(staged.resolve("device.key"), Optional.empty());
      Address old = folder.account(TeamFolder.PROVIDER + "/device.key");
      AtomicWriter.DURABLE.write(staged.resolve(ENTRY), old.hex());
    }
  }

  /** Whether the whole machine is being replaced. */
  boolean hasNewDevice() {
    return Files.exists(staged(TeamFolder.PROVIDER).resolve(ENTRY));
  }

  private Optional<Replacement> replacement(Seat seat) throws IOException {
    Path entry = staged(seat.name()).resolve(ENTRY);
    return Files.exists(entry)
        ? Optional.of(Json.read(Files.readString(entry), Replacement.class, entry.toString()))
        : Optional.empty();
  }

  /** The nodes whose keys still wait. */
  Map<Seat, NetworkFile.Oracle> created() throws IOException {
    Map<Seat, NetworkFile.Oracle> nodes = new LinkedHashMap<>();
    for (Seat seat : Seat.all()) {
      replacement(seat).ifPresent(each -> nodes.put(seat, each.node()));
    }
    return nodes;
  }

  /** Call it once the description names the new keys. */
  void install() throws IOException {
    Path device = staged(TeamFolder.PROVIDER).resolve(ENTRY);
    if (hasNewDevice()) {
      install(TeamFolder.PROVIDER, Address.fromHex(Files.readString(device)), "device.key");
    }
    for (Seat seat : created().keySet()) {
      install(seat.name(), replacement(seat).orElseThrow().old(), "oracle.key", "tls.pem");
    }
  }

  /** After an interruption, a repeat moves what is left. */
  private void install(String role, Address old, String... keys) throws IOException {
    Path home = folder.root().resolve(role);
    Path away = giveUp(old);
    moveOnce(home.resolve("data"), away.resolve("data"));
    for (String key : keys) {
      if (Files.exists(staged(role).resolve(key))) {
        moveOnce(home.resolve(key), away.resolve(key));
        AtomicWriter.DURABLE.publish(staged(role).resolve(key), home.resolve(key));
      }
    }
    // The provider's copy comes from the coordinator, and also has the address for agents.
    if (!role.equals(TeamFolder.PROVIDER)) {
      AtomicWriter.PRIVATE.write(
          home.resolve(NetworkDescription.FILE_NAME), Files.readAllBytes(folder.description()));
    }
    Files.delete(staged(role).resolve(ENTRY));
  }

  /** Counts the key as lost, and returns the folder for its files. */
  Path giveUp(Address key) throws IOException {
    return Files.createDirectories(lost().resolve(key.hex()));
  }

  private static void moveOnce(Path from, Path to) throws IOException {
    if (Files.exists(from) && !Files.exists(to)) {
      AtomicWriter.DURABLE.publish(from, to);
    }
  }

  /** Every key that was replaced so far. */
  List<Address> replaced() throws IOException {
    if (!Files.exists(lost())) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(lost())) {
      return all.map(each -> each.getFileName().toString())
          .filter(name -> name.matches("0x[0-9a-f]{40}"))
          .sorted()
          .map(Address::fromHex)
          .toList();
    }
  }
}
