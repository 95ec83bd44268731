package network.assay.coordinator.client.keys.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** One file for each key. Every use reads the file, so that a change applies without a restart. */
public final class NamedKeys {
  private static final String NAME = "[a-z0-9][a-z0-9._-]{0,39}";
  private static final Pattern SECRET = Pattern.compile("sk-assay-(" + NAME + ")-[0-9a-f]{64}");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Path folder;

  public NamedKeys(Path proxyFolder) {
    this.folder = proxyFolder.resolve("api-keys");
  }

  /** Whether a key was ever created. Revoking the last one must not open the proxy to everyone. */
  public boolean areInUse() {
    return Files.isDirectory(folder);
  }

  /** Returns the secret. A name is never used twice, because it owns stored data. */
  public String create(String name, BigInteger limit, NamedKey.Reset per, List<String> models)
      throws IOException {
    if (Files.exists(file(name))) {
      throw new IllegalArgumentException("The name " + name + " is taken. Choose another.");
    }
    byte[] random = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(random);
    String secret = "sk-assay-" + name + "-" + HexFormat.of().formatHex(random);
    Files.createDirectories(folder);
    save(new NamedKey(name, Keccak.hashUtf8(secret).hex(), limit, per, models, false));
    return secret;
  }

  public void save(NamedKey key) throws IOException {
    AtomicWriter.PRIVATE.write(file(key.name()), JSON.writeValueAsBytes(key));
  }

  /** The key with this secret, unless it is revoked. */
  public Optional<NamedKey> authenticate(String secret) {
    Matcher parts = SECRET.matcher(secret);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return find(parts.group(1))
        .filter(key -> !key.revoked() && key.hash().equals(Keccak.hashUtf8(secret).hex()));
  }

  public Optional<NamedKey> find(String name) {
    try {
      return Optional.of(JSON.readValue(Files.readAllBytes(file(name)), NamedKey.class));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException | JacksonException _) {
      throw new RequestRefused(
          500, "CANNOT_READ", "", "The file api-keys/" + name + ".json cannot be read.");
    }
  }

  /** All keys by name, with the revoked ones. */
  public List<NamedKey> all() throws IOException {
    if (!areInUse()) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.matches(NAME + "[.]json"))
          .sorted()
          .flatMap(file -> find(file.substring(0, file.lastIndexOf('.'))).stream())
          .toList();
    }
  }

  private Path file(String name) {
    if (!name.matches(NAME)) {
      throw new IllegalArgumentException(
          "A key's name has 1 to 40 of a-z, 0-9, '.', '_' and '-', and starts with a letter or digit.");
    }
    return folder.resolve(name + ".json");
  }
}
