package network.assay.agent.app.host;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import network.assay.agent.app.inference.InferenceConfig;

/** An attached vLLM server on this machine. */
public record LocalServer(String url) {
  private static final int TIMEOUT_MS = 3_000;

  public static List<LocalServer> of(List<InferenceConfig.Model> models) {
    return models.stream()
        .flatMap(model -> model.chat().vllm().stream())
        .map(server -> new LocalServer(server.url()))
        .distinct()
        .filter(LocalServer::isLocal)
        .toList();
  }

  public static boolean isThisMachine(InetAddress host) throws IOException {
    return host.isLoopbackAddress()
        || host.isAnyLocalAddress()
        || NetworkInterface.getByInetAddress(host) != null;
  }

  private boolean isLocal() {
    try {
      return isThisMachine(InetAddress.getByName(URI.create(url).toURL().getHost()));
    } catch (IOException | IllegalArgumentException _) {
      return false;
    }
  }

  /** vLLM answers only once it has taken its GPU memory. */
  public boolean answers() {
    try {
      HttpURLConnection health =
          (HttpURLConnection)
              URI.create(url.replaceFirst("(/v1)?/?$", "/health"))
                  .toURL()
                  .openConnection(Proxy.NO_PROXY);
      health.setConnectTimeout(TIMEOUT_MS);
      health.setReadTimeout(TIMEOUT_MS);
      health.setInstanceFollowRedirects(false);
      try {
        return health.getResponseCode() < HttpURLConnection.HTTP_INTERNAL_ERROR;
      } finally {
        health.disconnect();
      }
    } catch (IOException _) {
      return false;
    }
  }
}
