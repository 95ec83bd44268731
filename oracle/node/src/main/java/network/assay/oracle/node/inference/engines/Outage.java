package network.assay.oracle.node.inference.engines;

import java.time.Instant;
import network.assay.contracts.protocol.inference.InferenceRequest;

/** A time in which a model's engine fails its test. */
public record Outage(Instant since, String cause) {
  /** An agent trusts an oracle's list of models for 100 s, and a consumer's clock may be ahead. */
  static final long NOTICE_S = 180 + InferenceRequest.CLOCK_SKEW_MAX_S;

  /** Whether a device served this request although it could know of the outage. */
  public boolean wasKnownTo(InferenceRequest request) {
    return request.issuedAt() > since.getEpochSecond() + NOTICE_S;
  }
}
