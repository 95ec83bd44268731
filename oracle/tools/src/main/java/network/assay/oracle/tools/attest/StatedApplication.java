package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;

/** Compares the application that a dstack response names with the one that its log proves. */
final class StatedApplication {
  private static final String PROVED = "eventlog.application";

  private StatedApplication() {}

  /**
   * Adds to the claims of a log that has been replayed.
   *
   * @param response the JSON object around the log
   * @param hasRtmr3 whether the quote has a value in the register into which dstack measures
   */
  static void check(Claims claims, JsonNode response, JsonNode aroundQuote, boolean hasRtmr3) {
    List<String> stated = Stream.concat(hashes(response), hashes(aroundQuote)).distinct().toList();
    Optional<String> proved =
        Appraisal.of(Family.EVENTLOG, claims, Facts.none()).claim(PROVED).map(Claim::got);
    if (proved.isPresent()) {
      stated.stream()
          .map(hash -> "compose-hash " + hash)
          .filter(named -> !named.equalsIgnoreCase(proved.get()))
          .findFirst()
          .ifPresent(named ->
              claims.fails(
                  "eventlog.stated", named + " in compose_hash or app_compose", proved.get()));
    } else if ((hasRtmr3 && hasJsonLog(response)) || !stated.isEmpty()) {
      claims.missing(PROVED, "a log that proves the application");
    }
  }

  /** Whether the JSON object around a quote names an application. */
  static boolean isIn(JsonNode response) {
    return hashes(response).findAny().isPresent();
  }

  private static boolean hasJsonLog(JsonNode response) {
    return child(response, "event_log").anyMatch(log -> log.path(0).has("imr"));
  }

  private static Stream<String> hashes(JsonNode object) {
    Stream<String> own =
        Stream.concat(
            text(object, "compose_hash").map(hash -> hash.replaceFirst("^0x", "")),
            text(object, "app_compose").map(file -> Hashes.sha256Hex(file.getBytes(UTF_8))));
    Stream<String> nested =
        Stream.of("info", "tcb_info")
            .flatMap(name -> child(object, name))
            .flatMap(StatedApplication::hashes);
    return Stream.concat(own, nested);
  }

  /** dstack sends some values as strings of JSON. */
  private static Stream<JsonNode> child(JsonNode object, String name) {
    return object.path(name).isContainer()
        ? Stream.of(object.path(name))
        : text(object, name).flatMap(json -> Unwrap.json(json.getBytes(UTF_8)).stream());
  }

  private static Stream<String> text(JsonNode object, String name) {
    return object.path(name).stringValueOpt().filter(value -> !value.isEmpty()).stream();
  }
}
