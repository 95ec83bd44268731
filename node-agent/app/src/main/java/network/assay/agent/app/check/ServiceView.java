package network.assay.agent.app.check;

import java.util.List;
import network.assay.contracts.service.preflight.Finding;
import tools.jackson.databind.JsonNode;

/** Compares the check's GPUs with those of the running agent, which may have other rights. */
public final class ServiceView {
  private static final String CHECK = "running agent";

  private ServiceView() {}

  /**
   * Judges the agent's status.
   *
   * @param uuids the GPUs that the check sees
   */
  public static Finding compare(JsonNode status, List<String> uuids) {
    List<String> its =
        status.path("cards").valueStream().map(card -> card.path("uuid").asString("")).toList();
    if (!its.containsAll(uuids)) {
      return Finding.stop(
          CHECK,
          "it has the GPUs %s, but this check sees %s. It reports %s"
              .formatted(its, uuids, status.path("gpu").asString("")),
          "give its user access to the GPUs, as the package's units do, and restart it");
    }
    if (!uuids.containsAll(its)) {
      return Finding.look(
          CHECK,
          "it started with the GPUs %s, but this check sees %s".formatted(its, uuids),
          "see the line driver");
    }
    String trouble = status.path("trouble").asString("");
    return trouble.isEmpty()
        ? Finding.good(CHECK, "it sees the same GPUs")
        : Finding.look(CHECK, trouble, "see assay agent status");
  }
}
