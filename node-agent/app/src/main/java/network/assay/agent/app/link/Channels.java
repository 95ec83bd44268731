package network.assay.agent.app.link;

import io.grpc.ManagedChannel;
import network.assay.contracts.protocol.Bytes32;

/** Opens gRPC channels to servers that are authenticated by a pinned key instead of a name. */
@FunctionalInterface
public interface Channels {

  /**
   * Opens a channel that connects only to the server with this key.
   *
   * @param pin SHA-256 of the server's TLS SubjectPublicKeyInfo
   */
  ManagedChannel open(Endpoint endpoint, Bytes32 pin);
}
