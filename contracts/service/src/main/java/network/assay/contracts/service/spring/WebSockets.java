package network.assay.contracts.service.spring;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.DeploymentException;
import jakarta.websocket.Endpoint;
import jakarta.websocket.Extension;
import jakarta.websocket.server.ServerContainer;
import jakarta.websocket.server.ServerEndpointConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Upgrades a request that a controller has checked to a WebSocket. */
public final class WebSockets {
  private WebSockets() {}

  public static boolean isRequested(HttpServletRequest request) {
    return "websocket".equalsIgnoreCase(request.getHeader("Upgrade"));
  }

  /** It negotiates no compression, which random or encrypted bytes would not gain from. */
  public static void upgrade(
      HttpServletRequest request, HttpServletResponse response, Endpoint endpoint)
      throws IOException, DeploymentException {
    var configurator =
        new ServerEndpointConfig.Configurator() {
          @Override
          public <T> T getEndpointInstance(Class<T> type) {
            return type.cast(endpoint);
          }

          @Override
          public List<Extension> getNegotiatedExtensions(
              List<Extension> installed, List<Extension> requested) {
            return List.of();
          }
        };
    ServerEndpointConfig config =
        ServerEndpointConfig.Builder.create(endpoint.getClass(), "/")
            .configurator(configurator)
            .build();
    ServerContainer sockets =
        (ServerContainer) request.getServletContext().getAttribute(ServerContainer.class.getName());
    sockets.upgradeHttpToWebSocket(request, response, config, Map.of());
  }
}
