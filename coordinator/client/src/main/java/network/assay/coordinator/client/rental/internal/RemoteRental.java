package network.assay.coordinator.client.rental.internal;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.PurchaseLabel.Kind;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobStatus;
import tools.jackson.databind.JsonNode;

/**
 * A rental as the coordinator's public records show it.
 *
 * @param metered the meter of its newest attempt
 */
public record RemoteRental(
    Bytes32 orderHash,
    String jobId,
    ContainerJob container,
    PurchaseLabel label,
    RentalState state,
    JsonNode metered) {
  /** Empty for another kind of job, and once the order's specification is deleted. */
  public static Optional<RemoteRental> read(CoordinatorApi api, Bytes32 order) {
    JsonNode job = api.get("/v1/jobs/" + order.hex());
    JsonNode attempt = job.path("attempts").path(job.path("attempts").size() - 1);
    return Optional.of(job.path("spec").asString(""))
        .filter(spec -> !spec.isEmpty())
        .map(spec -> JobSpec.parse(spec.getBytes(StandardCharsets.UTF_8)))
        .filter(spec -> spec.has(ContainerFeature.RENTAL))
        .map(spec ->
            new RemoteRental(
                order,
                attempt.path("jobId").asString(""),
                spec.container().orElseThrow(),
                PurchaseLabel.of(order, spec),
                readState(api, order, attempt),
                attempt.path("metered")));
  }

  private static RentalState readState(CoordinatorApi api, Bytes32 order, JsonNode attempt) {
    if (new JobStatus(order.hex(), attempt.path("state").asString(""), List.of()).settled()) {
      return RentalState.ENDED;
    }
    if (attempt.at("/metered/runUntilS").asLong(0) == 0) {
      return attempt.at("/metered/billing").asBoolean(true)
          ? RentalState.STARTING
          : RentalState.CLOSING;
    }
    boolean endedByDevice =
        attempt
            .path("timeline")
            .valueStream()
            .anyMatch(line -> line.path("what").asString("").equals(RentalClient.ENDED_BY_DEVICE));
    return RentalReport.stateWhileOpen(api.get(RentalFile.route(order.hex())), endedByDevice);
  }

  public String name() {
    return PurchaseLabel.machineName(orderHash.hex());
  }

  public Kind kind() {
    return label.kind();
  }

  /** The name of its service or cluster, or else its own. */
  public String group() {
    return label.name();
  }

  /** Its file, relative to the orders folder from which it was rented. */
  public String file() {
    String parent =
        switch (kind()) {
          case JOB, RENTAL -> "";
          case SERVICE -> "services/" + group() + "/";
          case CLUSTER -> "clusters/" + group() + "/";
        };
    return parent + RentalStore.pathOf(name());
  }

  /** Empty unless it is a service's machine. */
  public String service() {
    return kind() == Kind.SERVICE ? group() : "";
  }

  public boolean isBilling() {
    return metered.path("billing").asBoolean(!state.isStopped());
  }

  public BigInteger spent() {
    return new BigInteger(metered.path("spent").asString("0"));
  }

  public BigInteger pricePerHour() {
    return new BigInteger(metered.path("paidPerSecond").asString("0"))
        .multiply(BigInteger.valueOf(3_600));
  }
}
