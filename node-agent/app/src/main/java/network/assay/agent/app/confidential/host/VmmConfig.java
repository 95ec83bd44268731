package network.assay.agent.app.confidential.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.ConfigProblem;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.toml.TomlMapper;

/** The settings of dstack's VMM. An absent key has the value that the VMM would give it. */
public final class VmmConfig {
  private static final int BYTES_MAX = 1 << 20;
  private static final TomlMapper TOML = new TomlMapper();
  private static final Pattern SIZE = Pattern.compile("0x(\\p{XDigit}{1,16})|(\\d{1,20})([kmgt]?)");

  /** The defaults of dstack 0.5.11, for the keys that are checked. */
  private static final String DEFAULTS =
      """
      key_provider = {enabled = true, port = 3443}
      [cvm]
      pccs_url = ""
      qgs_port = 4050
      use_mrconfigid = true
      host_share_mode = "9p"
      qemu_hotplug_off = false
      qemu_pci_hole64_size = 0
      networking.restrict = false
      gpu = {enabled = false, listing = ["10de:2335"]}
      port_mapping = {enabled = false, range = [{protocol = "tcp", from = 1, to = 20000}]}
      """;

  private final List<JsonNode> layers;
  private final Path folder;

  /** Throws {@link ConfigProblem} if a file is unreadable or not TOML. */
  public VmmConfig(Path file, Machine machine) {
    folder = file.toAbsolutePath().resolveSibling("");
    // The VMM reads this file too, below the one that it is given.
    Path shared = machine.root().resolve("etc/vmm/vmm.toml");
    JsonNode defaults = TOML.readTree(DEFAULTS);
    layers = List.of(parse(file), Files.exists(shared) ? parse(shared) : defaults, defaults);
  }

  private static JsonNode parse(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new ConfigProblem(file + " is larger than 1 MiB. Give the VMM's vmm.toml.");
      }
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return TOML.readTree(text.replaceFirst("^\uFEFF", ""));
    } catch (CharacterCodingException e) {
      throw new ConfigProblem(file + " is not UTF-8, which the VMM requires.", e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ". Give the VMM's vmm.toml, as root.", e);
    } catch (JacksonException e) {
      String where = e.getLocation() == null ? "" : " near line " + e.getLocation().getLineNr();
      throw new ConfigProblem(
          "%s is not valid TOML%s: %s.".formatted(file, where, e.getOriginalMessage()), e);
    }
  }

  /** The value of a dotted key, such as {@code cvm.gpu.enabled}. */
  JsonNode get(String key) {
    return layers.stream()
        .map(layer -> layer.at("/" + key.replace('.', '/')))
        .filter(value -> !value.isMissingNode())
        .findFirst()
        .orElse(TOML.missingNode());
  }

  /** A path, for which the VMM treats an empty string as absent. */
  Optional<String> path(String key) {
    String path = get(key).stringValue("");
    if (path.contains("\0")) {
      throw new ConfigProblem(key + " is not a path, because it contains a NUL character.");
    }
    return path.isEmpty() ? Optional.empty() : Optional.of(path);
  }

  /** The file's folder, from which dstack's guides start the VMM. */
  Path folder() {
    return folder;
  }

  /** A size as dstack reads it: decimal, hexadecimal, or with a binary suffix up to T. */
  static Optional<BigInteger> bytes(String size) {
    Matcher parts = SIZE.matcher(size.strip().toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return Optional.empty();
    }
    if (parts.group(1) != null) {
      return Optional.of(new BigInteger(parts.group(1), 16));
    }
    int power = List.of("", "k", "m", "g", "t").indexOf(parts.group(3));
    return Optional.of(new BigInteger(parts.group(2)).shiftLeft(10 * power));
  }
}
