package network.assay.coordinator.app.services;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.InetAddress;
import java.net.Socket;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AgentServicesGrpc;
import network.assay.contracts.wire.ServiceData;

/** The agent's end of the relay, in front of a server on this machine. */
final class RelayAgent implements AutoCloseable {
  private final ManagedChannel channel;
  private final int serverPort;

  /** While it is set, the agent stays attached and opens no connection. */
  volatile boolean silent;

  RelayAgent(int relayPort, Bytes32 pin, String ticket, int serverPort) {
    this.channel =
        NettyChannelBuilder.forAddress("127.0.0.1", relayPort)
            .sslContext(Tls.anonymousClientTo(pin))
            .build();
    this.serverPort = serverPort;
    background(() -> {
      var calls = stub(ticket).attach();
      for (var call = calls.read(); call != null; call = calls.read()) {
        String once = call.getTicket();
        if (!silent) {
          background(() -> connect(once));
        }
      }
    });
  }

  AgentServicesGrpc.AgentServicesBlockingV2Stub stub(String ticket) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of(ServiceTerms.TICKET_HEADER, Metadata.ASCII_STRING_MARSHALLER), ticket);
    return AgentServicesGrpc.newBlockingV2Stub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private void connect(String ticket) throws Exception {
    var call = stub(ticket).connect();
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      background(() -> {
        byte[] buffer = new byte[ServiceTerms.CHUNK_BYTES];
        for (int read = server.getInputStream().read(buffer);
            read >= 0;
            read = server.getInputStream().read(buffer)) {
          boolean _ =
              call.write(
                  ServiceData.newBuilder().setData(ByteString.copyFrom(buffer, 0, read)).build());
        }
        call.halfClose();
      });
      for (var data = call.read(); data != null; data = call.read()) {
        data.getData().writeTo(server.getOutputStream());
      }
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void background(Work work) {
    Thread.startVirtualThread(() -> {
      try {
        work.run();
      } catch (Exception _) {
        // The connection has ended.
      }
    });
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
