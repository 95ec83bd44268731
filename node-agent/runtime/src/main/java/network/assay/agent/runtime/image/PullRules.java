package network.assay.agent.runtime.image;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.image.ImageReference;

/**
 * Where images may come from.
 *
 * @param https opens the connections that leave this machine
 * @param mirror {@code HOST[:PORT][/PATH]}, which replaces Docker Hub for pulls without a login
 * @param publicOnly whether a host with a private address must be the mirror or among {@code
 *     allowed}
 * @param allowed as {@code HOST[:PORT]}
 */
public record PullRules(
    Connector https, Optional<String> mirror, boolean publicOnly, List<String> allowed) {
  static final Connector DIRECT = uri -> (HttpURLConnection) uri.toURL().openConnection();
  public static final PullRules ANY = new PullRules(DIRECT, Optional.empty(), false, List.of());

  /** Prepares a connection, and sends nothing. */
  public interface Connector {
    HttpURLConnection open(URI uri) throws IOException;
  }

  ImageReference mirrored(ImageReference image) {
    return mirror
        .filter(_ -> image.registry().equals(ImageReference.DOCKER_HUB))
        .map(prefix ->
            new ImageReference(
                host(prefix),
                (prefix + "/" + image.repository()).replaceFirst("[^/]*/", ""),
                image.tag(),
                image.digest()))
        .orElse(image);
  }

  private static String host(String prefix) {
    return prefix.replaceFirst("/.*", "");
  }

  boolean needsPublicAddress(URI uri) {
    return publicOnly
        && Stream.concat(allowed.stream(), mirror.stream().map(PullRules::host))
            .noneMatch(uri.getAuthority()::equalsIgnoreCase);
  }
}
