package network.assay.agent.app.link;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Tls;
import network.assay.contracts.service.relay.ServiceRelayClient;

/**
 * Opens TLS 1.3 channels to servers with pinned keys. The agent presents no client certificate,
 * because its messages carry the device's signature.
 */
public final class PinnedChannels implements Channels {
  /** The size limit of a response. The largest valid one is a chunk of 256 KiB. */
  private static final int ANSWER_BYTES_MAX = 1 << 20;

  /** Keep-alive pings preserve NAT mappings, and detect a dead server on an idle stream. */
  private static final long KEEP_ALIVE_S = 30;

  @Override
  public ManagedChannel open(Endpoint endpoint, Bytes32 pin) {
    return NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
        .sslContext(Tls.anonymousClientTo(pin))
        .maxInboundMessageSize(ANSWER_BYTES_MAX)
        .keepAliveTime(KEEP_ALIVE_S, TimeUnit.SECONDS)
        .build();
  }

  /** Opens a channel to the coordinator's relay, which forwards requests to rentals' services. */
  public static ManagedChannel openRelay(Endpoint endpoint, Bytes32 pin) {
    return ServiceRelayClient.channel(endpoint.host(), endpoint.port(), pin);
  }
}
