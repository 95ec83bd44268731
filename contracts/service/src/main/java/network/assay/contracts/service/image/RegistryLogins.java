package network.assay.contracts.service.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.protocol.image.ImageReference;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The user's logins for image registries. */
@FunctionalInterface
public interface RegistryLogins {
  /** {@code user:password} for a registry such as {@code docker.io}. */
  Optional<String> of(String registry) throws IOException;

  static RegistryLogins none() {
    return _ -> Optional.empty();
  }

  /**
   * The variable {@code ASSAY_REGISTRY_LOGIN} for the one host that it names, or else what {@code
   * podman login} or {@code docker login} stored in a file. Credential helpers are not run.
   */
  static RegistryLogins ofUser(Map<String, String> env) {
    return registry -> {
      Optional<String> login = fromVariable(env, registry);
      for (Path file : files(env)) {
        if (login.isEmpty() && Files.isRegularFile(file)) {
          login = read(file, registry);
        }
      }
      return login;
    };
  }

  private static Optional<String> fromVariable(Map<String, String> env, String registry)
      throws IOException {
    Optional<String> value = variable(env, ContainerSecrets.REGISTRY_LOGIN);
    if (value.isPresent() && !value.get().matches("[\\w.-]+(:[0-9]{1,5})?=[^:]+:.*")) {
      throw new IOException(
          ContainerSecrets.REGISTRY_LOGIN
              + " must have the form HOST=USER:PASSWORD, such as docker.io=me:token.");
    }
    return value
        .map(text -> text.split("=", 2))
        .filter(parts -> host(parts[0]).equals(registry))
        .map(parts -> parts[1]);
  }

  private static Optional<String> variable(Map<String, String> env, String name) {
    return Optional.ofNullable(env.get(name)).filter(value -> !value.isEmpty());
  }

  private static List<Path> files(Map<String, String> env) {
    List<Path> files = new ArrayList<>();
    variable(env, "REGISTRY_AUTH_FILE").ifPresent(file -> files.add(Path.of(file)));
    variable(env, "XDG_RUNTIME_DIR")
        .ifPresent(run -> files.add(Path.of(run, "containers/auth.json")));
    variable(env, "HOME")
        .ifPresent(home -> files.add(Path.of(home, ".config/containers/auth.json")));
    variable(env, "DOCKER_CONFIG")
        .or(() -> variable(env, "HOME").map(home -> home + "/.docker"))
        .ifPresent(folder -> files.add(Path.of(folder, "config.json")));
    return files;
  }

  private static Optional<String> read(Path file, String registry) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode auths = JsonMapper.shared().readTree(in.readNBytes(1 << 20)).path("auths");
      for (Map.Entry<String, JsonNode> entry : auths.properties()) {
        String auth = entry.getValue().path("auth").asString("");
        if (host(entry.getKey()).equals(registry) && !auth.isEmpty()) {
          return Optional.of(new String(Base64.getDecoder().decode(auth), UTF_8));
        }
      }
      return Optional.empty();
    } catch (JacksonException | IllegalArgumentException _) {
      // The parser's message could quote a password.
      throw new IOException(file + " is not a valid registry login file.");
    }
  }

  /** Docker stores Docker Hub's login under {@code https://index.docker.io/v1/}. */
  private static String host(String key) {
    String host = key.replaceFirst("^https?://", "").replaceFirst("/(v[12]/?)?$", "");
    return host.equals("index.docker.io") ? ImageReference.DOCKER_HUB : host;
  }
}
