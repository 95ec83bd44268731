package network.assay.coordinator.app.services;

import com.sun.net.httpserver.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.RentalTerms;

/** Finds the token that a visitor shows. */
record Credential(Source source, String token) {
  static final String COOKIE = "__Host-assay";
  static final String HEADER = "Assay-Token";

  private static final String BEARER = "Bearer ";

  /** Caddy removes the header {@code Authorization} only if it held the token. */
  enum Source {
    HEADER,
    BEARER,
    COOKIE
  }

  /** All candidates, because a service may use {@code Authorization} for its own logins. */
  static List<Credential> of(Headers headers, String hostName) {
    List<Credential> found = new ArrayList<>();
    first(headers, "Authorization")
        .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .ifPresent(value ->
            found.add(new Credential(Source.BEARER, value.substring(BEARER.length()).strip())));
    first(headers, HEADER).ifPresent(value -> found.add(new Credential(Source.HEADER, value)));
    cookie(headers, COOKIE)
        .filter(_ -> isFromOwnPage(headers, hostName))
        .ifPresent(value -> found.add(new Credential(Source.COOKIE, value)));
    return found;
  }

  private static Optional<String> first(Headers headers, String name) {
    return Optional.ofNullable(headers.getFirst(name));
  }

  static Optional<String> cookie(Headers headers, String name) {
    return headers.getOrDefault("Cookie", List.of()).stream()
        .flatMap(line -> Stream.of(line.split(";", -1)))
        .map(String::strip)
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .findFirst();
  }

  /**
   * All services are one site for a browser, so it sends the cookie from other services' pages too.
   * Those may only link to this one.
   */
  private static boolean isFromOwnPage(Headers headers, String hostName) {
    String own = "https://" + Pattern.quote(hostName) + "(:[0-9]+)?";
    Optional<String> site = first(headers, "Sec-Fetch-Site");
    if (site.filter("same-origin"::equals).isPresent()) {
      return true;
    }
    boolean isLink = first(headers, "Sec-Fetch-Dest").orElse("document").equals("document");
    return first(headers, "Origin").map(origin -> origin.matches(own)).orElse(isLink);
  }

  String hash() {
    return RentalTerms.hash(token);
  }

  @Override
  public String toString() {
    return source.name();
  }
}
