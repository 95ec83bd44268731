package network.assay.coordinator.app.problem;

import java.util.List;
import network.assay.coordinator.match.Refusal;
import network.assay.oracle.inference.workload.RequestRefused;

/** A rejected request, with an HTTP status, an error code and a human-readable message. */
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String reason;
  private final transient List<Refusal> refusals;

  private RefusedException(int status, String reason, String detail, List<Refusal> refusals) {
    super(detail);
    this.status = status;
    this.reason = reason;
    this.refusals = List.copyOf(refusals);
  }

  public static RefusedException malformed(String reason, String detail) {
    return new RefusedException(400, reason, detail, List.of());
  }

  /** Creates a 409 error: the request is well-formed, but conflicts with the current state. */
  public static RefusedException conflict(String reason, String detail) {
    return new RefusedException(409, reason, detail, List.of());
  }

  public static RefusedException noOffer(String detail, List<Refusal> refusals) {
    return new RefusedException(409, "NO_OFFER", detail, refusals);
  }

  public static RefusedException unauthorized(String reason, String detail) {
    return new RefusedException(401, reason, detail, List.of());
  }

  public static RefusedException forbidden(String reason, String detail) {
    return new RefusedException(403, reason, detail, List.of());
  }

  public static RefusedException notFound(String reason, String detail) {
    return new RefusedException(404, reason, detail, List.of());
  }

  public static RefusedException tooLarge(String detail) {
    return tooLarge("BODY_TOO_LARGE", detail);
  }

  public static RefusedException tooLarge(String reason, String detail) {
    return new RefusedException(413, reason, detail, List.of());
  }

  public static RefusedException gone(String reason, String detail) {
    return new RefusedException(410, reason, detail, List.of());
  }

  /** Creates a 503 error: the caller should retry later. */
  public static RefusedException unavailable(String reason, String detail) {
    return new RefusedException(503, reason, detail, List.of());
  }

  /** Returns a copy of this error with status 503, so that clients retry the request. */
  public RefusedException asUnavailable() {
    return new RefusedException(503, reason, detail(), refusals);
  }

  public ProblemJson toProblem() {
    return ProblemJson.of(new RequestRefused(status, reason, "", detail()), refusals);
  }

  public int status() {
    return status;
  }

  /** The stable, upper-case error code. */
  public String reason() {
    return reason;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  /** The reasons why no offer matches. The list is empty for other errors. */
  public List<Refusal> refusals() {
    return refusals;
  }

  /** Creates a 421 error: another replica of the coordinator must serve the request. */
  public static RefusedException misdirected(String reason, String detail) {
    return new RefusedException(421, reason, detail, List.of());
  }
}
