package network.assay.coordinator.app.api;

import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.SocketWrapperBase;

/** Tomcat's HTTP/1.1, with a way to close the connections that are kept alive. */
public final class DrainingProtocol extends Http11NioProtocol {
  /**
   * Once Tomcat stops, it drops the requests that arrive on these connections, and a load balancer
   * does not repeat a POST.
   */
  public void closeIdleConnections() {
    for (SocketWrapperBase<?> connection : getEndpoint().getConnections()) {
      // A request holds the lock while it runs, and leaves its processor while it is suspended.
      if (connection.getLock().tryLock()) {
        try {
          if (connection.getCurrentProcessor() == null) {
            connection.close();
          }
        } finally {
          connection.getLock().unlock();
        }
      }
    }
  }
}
