package network.assay.coordinator.client.cluster.internal;

import java.math.BigInteger;
import java.net.URI;

/**
 * What a consumer has asked for. It never changes.
 *
 * @param offeredMax the highest price of an offer's second
 * @param volume of the first node; empty for none
 */
public record ClusterPlan(
    URI coordinator,
    int nodes,
    Program program,
    boolean differentProviders,
    BigInteger offeredMax,
    long startTimeoutS,
    String volume) {

  /** What runs on the nodes. */
  public enum Program {
    /** They wait for logins. */
    NONE,
    RAY,
    /** The consumer's command, whose exit ends a node for good. */
    COMMAND
  }
}
