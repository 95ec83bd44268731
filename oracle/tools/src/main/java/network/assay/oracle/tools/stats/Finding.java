package network.assay.oracle.tools.stats;

import network.assay.contracts.protocol.ProtocolException;

/**
 * A published value that is wrong, or that could not be checked.
 *
 * @param subject such as "hour 17" or "coordinator"
 */
record Finding(Kind kind, String subject, String detail) {
  /** Oracles keep inputs for 35 days. */
  private static final long KEPT_HOURS = 35 * 24;

  enum Kind {
    /** The recomputed value is another one. */
    DIFFERENT,
    /** No oracle serves an input that it should still have. */
    UNAVAILABLE,
    /** The inputs are older than the oracles must keep them. This is no failure. */
    EXPIRED
  }

  /** Why a recomputation failed whose oldest input has this age. */
  static Finding of(ProtocolException failure, String subject, long ageHours) {
    Kind missing = ageHours >= KEPT_HOURS ? Kind.EXPIRED : Kind.UNAVAILABLE;
    Kind kind = failure.reason().equals("INPUT_UNAVAILABLE") ? missing : Kind.DIFFERENT;
    return new Finding(kind, subject, String.valueOf(failure.getMessage()));
  }

  static Finding different(String subject, String field, Object published, Object recomputed) {
    return new Finding(
        Kind.DIFFERENT,
        subject,
        "%s is published as %s, but recomputes to %s.".formatted(field, published, recomputed));
  }
}
