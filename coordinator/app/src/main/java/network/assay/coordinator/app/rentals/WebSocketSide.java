package network.assay.coordinator.app.rentals;

import jakarta.websocket.CloseReason;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.MessageHandler;
import jakarta.websocket.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.tomcat.websocket.Constants;
import org.apache.tomcat.websocket.WsSession;

/** SSH in binary messages, for earlier clients and for proxies that pass only WebSockets. */
public final class WebSocketSide extends Endpoint {
  private final Tunnel tunnel;

  WebSocketSide(Tunnel tunnel) {
    this.tunnel = tunnel;
  }

  @Override
  public void onOpen(Session session, EndpointConfig config) {
    session.setMaxBinaryMessageBufferSize(Tunnel.CHUNK_BYTES);
    session.setMaxIdleTimeout(Tunnel.STALL_MAX_MS);
    session.getUserProperties().put(Constants.BLOCKING_SEND_TIMEOUT_PROPERTY, Tunnel.STALL_MAX_MS);
    MessageHandler.Partial<ByteBuffer> handler = (data, _) -> tunnel.toDevice(data);
    session.addMessageHandler(ByteBuffer.class, handler);
    tunnel.join(new Opened((WsSession) session));
  }

  @Override
  public void onClose(Session session, CloseReason reason) {
    tunnel.end();
  }

  @Override
  public void onError(Session session, Throwable error) {
    tunnel.end();
  }

  private record Opened(WsSession session) implements ConsumerSide {
    @Override
    public void suspend() {
      session.suspend();
    }

    @Override
    public void resume() {
      session.resume();
    }

    @Override
    public void begin() {}

    @Override
    public void send(ByteBuffer data) throws IOException {
      session.getBasicRemote().sendBinary(data);
    }

    @Override
    public void close(String reason) throws IOException {
      session.close(new CloseReason(CloseReason.CloseCodes.NORMAL_CLOSURE, reason));
    }
  }
}
