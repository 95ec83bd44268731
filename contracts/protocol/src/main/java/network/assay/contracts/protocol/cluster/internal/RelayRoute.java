package network.assay.contracts.protocol.cluster.internal;

import java.util.List;

/**
 * What a coordinator tells the nodes of a cluster about its relay.
 *
 * @param endpoint its public IPv4 address and UDP port
 * @param generation changes whenever the relay starts, and has then forgotten its nodes
 * @param revoked the fingerprints of the certificates of lost nodes
 */
public record RelayRoute(String endpoint, long generation, List<String> revoked) {
  public RelayRoute {
    revoked = List.copyOf(revoked);
    ClusterTerms.require(
        endpoint.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}:[0-9]{1,5}"),
        "a relay's IPv4 address and port",
        "other text");
    ClusterTerms.requireFingerprints(revoked);
  }
}
