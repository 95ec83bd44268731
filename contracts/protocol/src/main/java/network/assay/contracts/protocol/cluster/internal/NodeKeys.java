package network.assay.contracts.protocol.cluster.internal;

/**
 * The secrets of one node, which travel in its sealed setup.
 *
 * @param certificate with its private key, each as the body of a {@link Pem}
 * @param sshKey OpenSSH's file of the private key with which it logs in to the other nodes
 */
public record NodeKeys(String certificate, String key, String sshKey) {
  public NodeKeys {
    Pem.requireBody(certificate);
    Pem.requireBody(key);
    ClusterTerms.require(
        sshKey.length() <= Pem.BODY_CHARS_MAX, "an SSH key of at most 1,024 characters", "more");
  }

  /** Keeps room in an input for the keys, which differ for each order. */
  public static NodeKeys placeholder() {
    String longest = "A".repeat(Pem.BODY_CHARS_MAX);
    return new NodeKeys(longest, longest, longest);
  }

  @Override
  public String toString() {
    return "NodeKeys";
  }
}
