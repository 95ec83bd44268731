package network.assay.agent.app;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.agent.app.job.JobBook.JobLine;
import network.assay.agent.execute.Phase;

/**
 * Why an agent earns nothing right now, and what it waits for.
 *
 * @param because the reason as a sentence; empty while the agent is working
 * @param waitsFor what the agent is waiting for, such as a challenge window, one sentence each
 */
public record Idleness(String because, List<String> waitsFor) {
  public Idleness {
    waitsFor = List.copyOf(waitsFor);
  }

  static Idleness of(Optional<InferenceStatus> inference) {
    boolean selling =
        inference.stream()
            .flatMap(status -> status.models().stream())
            .anyMatch(InferenceStatus.Model::offered);
    return new Idleness(selling ? "" : "no model is on offer", List.of());
  }

  /**
   * Derives the idle state from the agent's jobs and offers.
   *
   * @param lastError the problem that prevents all work; empty if there is none
   * @param offerUntilS the expiry of the active offer; 0 if there is none
   * @param offerError why no offer could be published; empty if unknown
   */
  static Idleness of(
      String lastError, boolean draining, List<JobLine> jobs, long offerUntilS, String offerError) {
    List<String> waits = new ArrayList<>();
    long reported = jobs.stream().filter(job -> job.phase().equals(Phase.REPORTED.name())).count();
    long liable = jobs.stream().filter(job -> job.phase().equals(Phase.LIABLE.name())).count();
    long working = jobs.size() - reported - liable;
    if (reported > 0) {
      waits.add(reported + " reported job(s): they are paid when their challenge windows end");
    }
    if (liable > 0) {
      waits.add(liable + " refunded job(s): their stake is released after the liability window");
    }
    if (draining && working > 0) {
      waits.add("draining: it ends when " + working + " job(s) are finished");
    }
    if (working > 0) {
      return new Idleness("", waits);
    }
    if (!lastError.isEmpty()) {
      return new Idleness("it cannot work: " + lastError, waits);
    }
    if (draining) {
      return new Idleness(
          "it is drained: run assay agent drain --undo to accept jobs again", waits);
    }
    if (offerUntilS == 0) {
      String why = offerError.isEmpty() ? "the first offer is being published" : offerError;
      return new Idleness("no offer is active: " + why, waits);
    }
    waits.add(
        "an order that fits its offer; the offer is valid until "
            + Instant.ofEpochSecond(offerUntilS));
    return new Idleness("no order has matched its offer", waits);
  }
}
