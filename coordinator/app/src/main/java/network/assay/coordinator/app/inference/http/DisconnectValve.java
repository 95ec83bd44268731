package network.assay.coordinator.app.inference.http;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/**
 * Detects that a client has left before its response starts. The servlet API reports that only on a
 * write, and a write would commit the status.
 */
public final class DisconnectValve extends ValveBase {
  private static final String ATTRIBUTE = DisconnectValve.class.getName();

  /** Tomcat reports a failed read as one available byte. A pipelined request has more. */
  private static final int READ_FAILED = 1;

  DisconnectValve() {
    super(/* asyncSupported= */ true);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    request.setAttribute(ATTRIBUTE, request.getCoyoteRequest());
    getNext().invoke(request, response);
  }

  /** Does not block. Call it on the request's thread, after the whole body has been read. */
  public static void requireConnected(HttpServletRequest request) throws IOException {
    if (request.getAttribute(ATTRIBUTE) instanceof org.apache.coyote.Request connection) {
      connection.action(ActionCode.AVAILABLE, true);
      if (connection.getAvailable() == READ_FAILED) {
        throw new IOException("The client has disconnected.");
      }
    }
  }
}
