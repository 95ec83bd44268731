package network.assay.testchain.acceptance.rentals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.Sandbox;

/** Makes a real agent misbehave towards the coordinator. */
final class ScriptedProvider {
  /** While it is set, the provider answers an SSH connection with this process. */
  volatile Process flood;

  volatile boolean opensNoTunnel;

  /** While it is set, the provider's acceptances of orders are lost. */
  volatile boolean acceptsNothing;

  /** The password that the provider was last given for a volume's store. */
  volatile String volumeToken = "";

  Ports wrap(Ports ports) {
    return ports.withCoordinator(intercepted(Coordinator.class, ports.coordinator()));
  }

  private <T> T intercepted(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> call(real, method, arguments)));
  }

  private Object call(Object real, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("tunnel") && opensNoTunnel) {
      return null;
    }
    if (method.getName().equals("accept") && acceptsNothing) {
      return null;
    }
    Process server = flood;
    if (method.getName().equals("tunnel") && server != null) {
      arguments[1] =
          new Sandbox.Connection(
              server.getInputStream(), server.getOutputStream(), server::destroy);
    }
    try {
      Object result = method.invoke(real, arguments);
      if (result instanceof RentalLink.Orders orders && !orders.volume().token().isEmpty()) {
        volumeToken = orders.volume().token();
      }
      return result instanceof RentalLink link ? intercepted(RentalLink.class, link) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Adds random bytes to the volume as a file of this kind, and returns the HTTP status. */
  int addJunk(ContainerMarket market, String kind, int bytes) throws Exception {
    byte[] junk = new byte[bytes];
    new SecureRandom().nextBytes(junk);
    String name = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(junk));
    return store(market, "POST", kind + "/" + name, volumeToken, junk).statusCode();
  }

  static HttpResponse<String> store(
      ContainerMarket market, String method, String path, String token, byte[] body)
      throws Exception {
    String login = Base64.getEncoder().encodeToString(("rental:" + token).getBytes(UTF_8));
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(market.devnet.coordinatorUrl().resolve("/v1/volume/" + path))
              .header("Authorization", "Basic " + login)
              .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
