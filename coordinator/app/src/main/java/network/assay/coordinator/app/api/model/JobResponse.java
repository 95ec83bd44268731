package network.assay.coordinator.app.api.model;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.PurchaseState;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.store.QueuePositions.Place;
import org.jspecify.annotations.Nullable;

/** An order with all its attempts. The id, attempt number and state are those of the newest. */
public record JobResponse(
    Bytes32 orderHash,
    JobId jobId,
    Address consumer,
    int attempt,
    long createdAtMs,
    State state,
    long chainTimeS,
    @Schema(description = "No further attempt starts. See also metered.billing.") boolean stopped,
    @Schema(description = "Its wallet has asked to end its billing") boolean endedByWallet,
    Order order,
    @Schema(description = "The signed text, unless credentials in it are masked") String spec,
    List<AttemptResponse> attempts,
    Purchase purchase) {

  /** The states on chain, and two that come before them. */
  public enum State {
    SUBMITTED,
    UNPLACED,
    NONE,
    FUNDED,
    ASSIGNED,
    RUNNING,
    CHECKPOINTED,
    COMMITTED,
    REPORTED,
    DISPUTED,
    FINAL,
    REFUNDED,
    CANCELLED,
    EXPIRED
  }

  @Schema(description = "Strings that are not known yet are empty")
  public record AttemptResponse(
      JobId jobId,
      int attempt,
      State state,
      long deadlineS,
      String offerHash,
      String device,
      BigInteger amount,
      BigInteger epoch,
      @Schema(description = VERDICTS) String verdict,
      BigInteger paid,
      BigInteger refunded,
      boolean slashed,
      @Schema(description = "The oracles have long been waiting for the provider") boolean stalled,
      String reportTx,
      String unplaced,
      @Nullable Place queue,
      @Nullable Metered metered,
      boolean hasResult,
      boolean hasReceipt,
      List<TimelineLine> timeline) {}

  public record Metered(
      BigInteger pricePerSecond,
      @Schema(description = "Half of that for an interruptible rental, and otherwise the same")
          BigInteger paidPerSecond,
      BigInteger funded,
      @Schema(description = "An upper bound while the job runs, then what was paid")
          BigInteger spent,
      long runUntilS,
      boolean stopping,
      @Schema(description = "Whether its cost can still grow with time") boolean billing) {}

  public record TimelineLine(
      long atMs,
      @Schema(
              description = "Only chain is proved",
              allowableValues = {"chain", "coordinator", "agent", "consumer"})
          String source,
      String what,
      @Nullable Long block,
      @Nullable String tx,
      @Nullable Map<String, String> values,
      @Nullable String text) {}

  @Schema(name = "JobLine")
  public record JobSummary(
      Bytes32 orderHash,
      JobId jobId,
      Address consumer,
      int attempt,
      long createdAtMs,
      State state,
      @Schema(description = VERDICTS) String verdict,
      BigInteger paid,
      PurchaseLabel.Kind kind,
      @Schema(description = "The name of its service, or empty") String service,
      BigInteger amount,
      long deadlineS,
      @Nullable Metered metered,
      Purchase purchase) {}

  @Schema(name = "PurchaseDescription", description = "An order as lists show it to its consumer")
  public record Purchase(
      String name,
      PurchaseLabel.Kind kind,
      @Schema(description = "Its image, model or workload, or empty") String runs,
      PurchaseState state,
      @Schema(description = "Zero until a provider has the order") BigInteger price,
      @Schema(description = "Whether the price is that of an hour") boolean hourly,
      BigInteger spent) {}

  /** The data of the stream's events {@code state}, {@code now} and {@code end}. */
  public record StateEvent(
      JobId jobId,
      int attempt,
      State state,
      String verdict,
      long deadlineS,
      @Nullable Place queue) {}

  private static final String VERDICTS =
      "OK, PARTIAL, FAILED, FRAUD, NO_EVIDENCE, CHECKPOINT or INCONCLUSIVE; empty before a report";
}
