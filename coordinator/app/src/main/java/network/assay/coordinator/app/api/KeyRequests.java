package network.assay.coordinator.app.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.coordinator.client.hosting.internal.ApiPaths;

/** Recognises the requests of hosted keys by their headers and path. */
public final class KeyRequests {
  private static final String PREFIX = "sk-assay_";

  private KeyRequests() {}

  public static boolean includes(HttpServletRequest request) {
    String path = request.getRequestURI();
    return ApiPaths.isOpenRouters(path)
        || (secretOf(request).isPresent() && ApiPaths.takesKey(path));
  }

  /** Whatever begins like a hosted key. Anthropic's clients send it in a header of their own. */
  public static Optional<String> secretOf(HttpServletRequest request) {
    return Stream.of("Authorization", "X-Api-Key")
        .flatMap(name -> Stream.ofNullable(request.getHeader(name)))
        .map(value -> value.replaceFirst("(?i)^Bearer +", ""))
        .filter(secret -> secret.startsWith(PREFIX))
        .findFirst();
  }
}
