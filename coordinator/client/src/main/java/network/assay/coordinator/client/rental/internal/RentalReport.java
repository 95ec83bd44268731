package network.assay.coordinator.client.rental.internal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.JobStatus;
import tools.jackson.databind.JsonNode;

/**
 * Reads the coordinator's answers about a rental. A coordinator of release 0.4.0 lacks some fields.
 *
 * @param view empty until the job is open
 * @param endNote why the device ended the job, if it has
 */
record RentalReport(RentalFile rental, JobStatus job, JsonNode view, Optional<String> endNote) {
  RentalState state() {
    return job.settled() ? RentalState.ENDED : stateWhileOpen(view, endNote.isPresent());
  }

  static RentalState stateWhileOpen(JsonNode view, boolean endedByDevice) {
    Predicate<String> is = field -> view.path(field).asBoolean(false);
    if (endedByDevice || (is.test("gone") && !is.test("holdsVolume"))) {
      return RentalState.CLOSING;
    }
    if (is.test("gone") || is.test("stopped")) {
      return is.test("gone") || is.test("attended") ? RentalState.STOPPING : RentalState.CLOSING;
    }
    if (is.test("reachable")) {
      return RentalState.RUNNING;
    }
    return view.hasNonNull("hostKey") ? RentalState.UNREACHABLE : RentalState.STARTING;
  }

  long endsAtS() {
    long signedS = view.path("startedAtS").asLong(0) + rental.signedS();
    return shortfall().isEmpty()
        ? signedS
        : Math.min(signedS, view.path("coveredUntilS").asLong(signedS));
  }

  String note() {
    if (state() == RentalState.UNREACHABLE) {
      return "AWAY Its device does not answer. This time is not billed.";
    }
    if (state() == RentalState.STOPPING && !is("gone")) {
      return "EXECUTING Its programs are ending.";
    }
    if (job.state().equals("UNPLACED")) {
      return "UNPLACED No provider took the order, and nothing was paid.";
    }
    if (waitsForRoom()) {
      return "EXECUTING " + RentalTerms.WAITING;
    }
    if (!is("gone") && rental.yields() && job.newest().lastNote().startsWith("MATCHED ")) {
      return "MATCHED A device has the order."; // The note names the offer's full price.
    }
    if (!is("gone") || text("note").isEmpty()) {
      return endNote.orElse(job.newest().lastNote());
    }
    boolean ranOut = text("note").startsWith(RentalTerms.TIME_OVER) && !shortfall().isEmpty();
    return "RENTAL_ENDED: "
        + text("note")
        + (ranOut ? " It was not topped up: " + shortfall() : "");
  }

  List<String> warnings() {
    if (state().isStopped()) {
      return mayHaveLostChanges()
          ? List.of("Its device has not reported a last snapshot.")
          : List.of();
    }
    List<String> warnings = new ArrayList<>();
    if (rental.unseen() != null) {
      warnings.add(
          "It ends within minutes of its start, unless you run: assay rent resume "
              + rental.name());
    }
    if (!shortfall().isEmpty()) {
      warnings.add(
          "It ends early, at %s: %s".formatted(Instant.ofEpochSecond(endsAtS()), shortfall()));
    }
    outgrown(view).ifPresent(warnings::add);
    if (!text("note").isEmpty() && !waitsForRoom()) {
      warnings.add(text("note"));
    }
    return warnings;
  }

  /** Why the last snapshot of a rental that still runs may fail. */
  static Optional<String> snapshotRisk(JsonNode view) {
    if (view.path("stopped").asBoolean(false) || view.path("gone").asBoolean(false)) {
      return Optional.empty();
    }
    String note = PrintableText.of(view.path("note").asString(""), " ");
    return Optional.of(note)
        .filter(text -> text.contains(RentalTerms.CANNOT_SAVE))
        .or(() -> outgrown(view));
  }

  private static Optional<String> outgrown(JsonNode view) {
    long bytes = view.path("volumeBytes").asLong(0);
    long sizeBytes = view.path("volumeSizeBytes").asLong(0);
    return Optional.of(RentalTerms.outgrown(bytes, sizeBytes))
        .filter(_ -> view.hasNonNull("volumeSizeBytes") && bytes > sizeBytes);
  }

  /** An agent of release 0.4.0 mentions only a failure, in its note. */
  private boolean mayHaveLostChanges() {
    if (state() == RentalState.STOPPING
        || rental.volume().isEmpty()
        || !view.hasNonNull("hostKey")) {
      return false;
    }
    boolean hasReported = is("gone") && !text("note").isEmpty();
    return hasReported ? !text("note").endsWith(RentalTerms.SAVED) : endNote.isEmpty();
  }

  private boolean waitsForRoom() {
    return state() == RentalState.STARTING && text("note").equals(RentalTerms.WAITING);
  }

  private String shortfall() {
    return text("shortfall");
  }

  private boolean is(String field) {
    return view.path(field).asBoolean(false);
  }

  private String text(String field) {
    return PrintableText.of(view.path(field).asString(""), " ");
  }
}
