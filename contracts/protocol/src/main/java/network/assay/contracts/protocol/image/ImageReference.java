package network.assay.contracts.protocol.image;

import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.ProtocolException;

/**
 * An image as {@code docker run} names it: {@code [HOST/]PATH[:TAG][@DIGEST]}.
 *
 * @param registry the host, with its port; {@code docker.io} if the text names none
 * @param repository the path, with {@code library/} before Docker Hub's official images
 * @param tag {@code latest} if the text names none
 * @param digest takes precedence over the tag
 */
public record ImageReference(
    String registry, String repository, String tag, Optional<String> digest) {
  public static final String DOCKER_HUB = "docker.io";
  static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
  private static final int NAME_MAX = 256;
  private static final Pattern NAME =
      Pattern.compile("[a-z0-9][a-z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9][a-z0-9._-]*){1,8}");
  private static final Pattern TAG = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,127}");

  public ImageReference {
    requireName(registry + "/" + repository);
    if (!TAG.matcher(tag).matches()) {
      throw invalid("an image tag of letters, digits, '.', '_' and '-'", tag);
    }
    if (digest.isPresent() && !DIGEST.matcher(digest.get()).matches()) {
      throw invalid("an image digest as sha256: and 64 hexadecimal digits", digest.get());
    }
  }

  /** Parses a reference, and completes a short name as Docker does. */
  public static ImageReference parse(String text) {
    if (text.startsWith("sha256:") || text.contains("://")) {
      throw invalid("an image such as pytorch/pytorch:latest or HOST/PATH@sha256:DIGEST", text);
    }
    int at = text.indexOf('@');
    Optional<String> digest = at < 0 ? Optional.empty() : Optional.of(text.substring(at + 1));
    String tagged = at < 0 ? text : text.substring(0, at);
    int colon = tagged.lastIndexOf(':');
    boolean hasTag = colon > tagged.lastIndexOf('/');
    String name = hasTag ? tagged.substring(0, colon) : tagged;
    String first = name.substring(0, Math.max(0, name.indexOf('/')));
    boolean hasHost = first.contains(".") || first.contains(":") || first.equals("localhost");
    String registry = hasHost && !first.equals("index.docker.io") ? first : DOCKER_HUB;
    String path = hasHost ? name.substring(first.length() + 1) : name;
    return new ImageReference(
        registry,
        registry.equals(DOCKER_HUB) && !path.contains("/") ? "library/" + path : path,
        hasTag ? tagged.substring(colon + 1) : "latest",
        digest);
  }

  /** Whether a specification may give this as its {@code imageName}. */
  public static boolean isName(String name) {
    return name.length() <= NAME_MAX && NAME.matcher(name).matches();
  }

  /** Refuses an {@code imageName} that no agent can pull. An empty name means a local image. */
  public static void requireName(String name) {
    if (!name.isEmpty() && !isName(name)) {
      throw invalid("an image's name in lower case, such as docker.io/library/busybox", name);
    }
  }

  /** The full name without tag and digest, as a specification carries it. */
  public String name() {
    return registry + "/" + repository;
  }

  @Override
  public String toString() {
    return name() + digest.map(pinned -> "@" + pinned).orElse(":" + tag);
  }

  private static ProtocolException invalid(String want, String got) {
    return new ProtocolException("INVALID_SPEC", want, FileNames.quoted(got));
  }
}
