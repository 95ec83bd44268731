package network.assay.coordinator.app.web;

import java.util.List;

/** The kinds of order whose steps differ for the consumer. */
enum JobKind {
  VERIFIED,

  /** A container whose computation no oracle checks. */
  UNVERIFIED,

  RENTAL;

  List<String> stages() {
    return switch (this) {
      case VERIFIED -> List.of("Sent", "Placed", "Running", "Checked", "Settled");
      case UNVERIFIED -> List.of("Sent", "Placed", "Running", "Delivered", "Settled");
      case RENTAL -> List.of("Sent", "Placed", "Running", "Ended");
    };
  }
}
