package network.assay.contracts.service.preflight;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds the entries of an attestation policy that do not identify an application. */
public final class PolicyChecks {
  public static final String CHECK = "attestation policy";
  public static final String REMEDY =
      "if the entry omits that fact, replace it with assay attest pin; if the machine reports zero, make sure that the application is part of the measured image";

  private PolicyChecks() {}

  /**
   * One sentence for each such entry.
   *
   * @throws ConfigProblem if the file is unreadable
   */
  public static List<String> of(Path policy) {
    List<String> problems = new ArrayList<>();
    for (Map.Entry<String, JsonNode> family : read(policy).path("families").properties()) {
      if (family.getValue().path("accept").isString()) {
        problems.add("%s admits any application on %s".formatted(policy, family.getKey()));
      }
      int number = 0;
      for (JsonNode entry : family.getValue().path("accept")) {
        number++;
        String which =
            "%s entry %d (%s) of %s"
                .formatted(
                    family.getKey(), number, entry.path("name").stringValue("unnamed"), policy);
        missing(family.getKey(), entry)
            .ifPresent(facts ->
                problems.add(which + " may admit any application, because it lacks " + facts));
      }
    }
    return problems;
  }

  private static JsonNode read(Path policy) {
    try {
      return Json.mapper().readTree(Files.readAllBytes(policy));
    } catch (IOException | JacksonException e) {
      throw new ConfigProblem("Cannot read the attestation policy " + policy + " as JSON.", e);
    }
  }

  private static Optional<String> missing(String family, JsonNode entry) {
    return switch (family) {
      case "tdx" ->
          unless(
                  isNonZero(entry.path("rtmr3")) || isNonZero(entry.path("mrconfigid")),
                  "a non-zero rtmr3 or mrconfigid")
              .or(() -> firstAbsent(entry, "mrtd", "rtmr1", "rtmr2"));
      case "snp" ->
          firstAbsent(entry, "measurement")
              .or(() -> unless(isNonZero(entry.path("host-data")), "a non-zero host-data"));
      case "sgx" ->
          unless(
              entry.has("mrenclave") || (entry.has("mrsigner") && entry.has("isvprodid")),
              "mrenclave");
      case "nitro" -> unless(entry.has("pcr0") || entry.has("pcr2"), "pcr0 or pcr2");
      case "tpm" ->
          unless(
              IntStream.rangeClosed(8, 15).anyMatch(index -> isNonZero(entry.path("pcr" + index))),
              "a non-zero value in pcr8 to pcr15");
      default -> Optional.empty();
    };
  }

  /** A zero measures nothing. For example, dstack boots any application if mrconfigid is zero. */
  private static boolean isNonZero(JsonNode fact) {
    return fact.isArray()
        ? fact.valueStream().allMatch(PolicyChecks::isNonZero)
        : !fact.stringValue("").matches("(0[xX])?0*");
  }

  private static Optional<String> firstAbsent(JsonNode entry, String... facts) {
    return Stream.of(facts).filter(fact -> !entry.has(fact)).findFirst();
  }

  private static Optional<String> unless(boolean isCovered, String facts) {
    return isCovered ? Optional.empty() : Optional.of(facts);
  }
}
