package network.assay.oracle.node.peer;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;

/**
 * Creates this node's TLS clients and servers. Keys are authenticated by their pin, the SHA-256 of
 * the SubjectPublicKeyInfo, without any certificate authority.
 */
public interface PeerTransport {
  /**
   * Creates a client that presents this node's key and checks the server's pin at each handshake.
   */
  ManagedChannelBuilder<?> toPeer(String host, int port, Predicate<Bytes32> serverPins);

  /**
   * Creates a server that requires a client key and checks its pin at each handshake.
   *
   * @param crowdedOut runs for each connection closed because too many handshakes are pending
   */
  ServerBuilder<?> forPeers(
      String host, int port, Predicate<Bytes32> clientPins, Runnable crowdedOut);

  /** Like {@link #forPeers}, but requires no client key. */
  ServerBuilder<?> forAgents(String host, int port, Runnable crowdedOut);
}
