package network.assay.coordinator.client;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * An order's status as the coordinator reports it. The report is unverified: proof comes only from
 * the chain and the receipt.
 *
 * @param state the state of the newest attempt
 */
public record JobStatus(String orderHash, String state, List<Attempt> attempts) {
  /**
   * The billing status of a job that is paid by the second. Amounts are in token base units.
   *
   * @param spent an upper bound of the cost so far, or the amount paid once the job has ended
   * @param runUntilS the chain time at which the funds run out, or a stop takes effect
   */
  public record Metered(String pricePerSecond, String funded, String spent, long runUntilS) {}

  /**
   * One attempt. Its verdict is empty until there is one, and amounts are in token base units.
   *
   * @param deadlineS the chain time at which the current state times out
   * @param away whether its device is disconnected
   * @param stalled whether the oracles have long been waiting for the device
   */
  public record Attempt(
      String jobId,
      int attempt,
      String state,
      String device,
      String verdict,
      @JsonProperty("paid") String paid,
      String refunded,
      boolean hasResult,
      boolean hasReceipt,
      boolean slashed,
      String lastNote,
      Optional<Metered> metered,
      long deadlineS,
      boolean away,
      boolean stalled) {
    public Attempt(
        String jobId,
        int attempt,
        String state,
        String device,
        String verdict,
        String paid,
        String refunded,
        boolean hasResult,
        boolean hasReceipt,
        boolean slashed,
        String lastNote,
        Optional<Metered> metered,
        long deadlineS,
        boolean away) {
      this(
          jobId,
          attempt,
          state,
          device,
          verdict,
          paid,
          refunded,
          hasResult,
          hasReceipt,
          slashed,
          lastNote,
          metered,
          deadlineS,
          away,
          false);
    }

    /** Whether the verdict pays the provider, which means that a result and a receipt follow. */
    @JsonIgnore // otherwise Jackson would serialize this as "paid" instead of the amount
    public boolean isPaid() {
      return verdict.equals("OK") || verdict.equals("PARTIAL");
    }

    /** Whether the device is disconnected or stalled. It may still finish the job. */
    boolean isLost() {
      boolean runs = state.equals("RUNNING") || state.equals("CHECKPOINTED");
      return stalled || (away && runs && !hasResult);
    }
  }

  public JobStatus {
    attempts = List.copyOf(attempts);
  }

  /** Returns the attempts without the fields that change every second. */
  List<Attempt> unmetered() {
    return attempts.stream()
        .map(a ->
            new Attempt(
                a.jobId(),
                a.attempt(),
                a.state(),
                a.device(),
                a.verdict(),
                a.paid(),
                a.refunded(),
                a.hasResult(),
                a.hasReceipt(),
                a.slashed(),
                a.lastNote(),
                Optional.empty(),
                0,
                a.away(),
                a.stalled()))
        .toList();
  }

  /** Whether the order is settled and, if it was paid, has its receipt. */
  boolean isOver() {
    return settled() && (!newest().isPaid() || newest().hasReceipt());
  }

  /**
   * Whether the order can still produce a result. An order that was refunded cannot, even if a late
   * FRAUD verdict changes its state.
   */
  boolean isAtWork() {
    return !isOver() && (newest().verdict().isEmpty() || newest().isPaid());
  }

  /** Whether the verified result and its receipt are available. */
  boolean isDelivered() {
    return newest().isPaid() && newest().hasReceipt() && newest().hasResult();
  }

  public Attempt newest() {
    return attempts.getLast();
  }

  /** Whether the order is in a terminal state. */
  public boolean settled() {
    return switch (state) {
      case "FINAL", "REFUNDED", "CANCELLED" -> true;
      case "EXPIRED", "UNPLACED" -> true;
      default -> false;
    };
  }
}
