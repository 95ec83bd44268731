package network.assay.coordinator.client.hosting.internal;

import java.util.regex.Pattern;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.internal.OpenRouterForms;
import network.assay.coordinator.client.proxy.messages.MessagesApi;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/** The paths of the APIs that the proxy and the coordinator serve. */
public final class ApiPaths {
  private static final Pattern OF_KEY =
      Pattern.compile(
          "/v1/(chat/completions|completions|responses|messages|embeddings|rerank|models|key|auth/key|credits|generation|files|batches|fine_tuning)(/.*)?");

  private ApiPaths() {}

  /**
   * Clients differ in whether they add /v1 to the base URL, so it may be missing or doubled.
   * Cohere's add /v2, and OpenRouter's base URL ends with /api/v1.
   */
  public static String normalise(String rawPath) {
    return "/v1/"
        + rawPath
            .replaceFirst("^/*(api/(?=v1(/|$)))?(v1(/+|$)){0,2}(v2/(?=rerank))?", "")
            .replaceFirst("/$", "")
            .replaceAll("(?i)%2F", "/");
  }

  public static boolean isOpenRouters(String rawPath) {
    return rawPath.matches("/*api/v1(/.*)?");
  }

  /** Whether a client would send an API key to this path. */
  public static boolean takesKey(String rawPath) {
    return OF_KEY.matcher(normalise(rawPath)).matches();
  }

  /** The body of an error that comes before any route, in the form of the path's API. */
  public static ObjectNode error(String rawPath, RequestRefused refused) {
    ObjectNode body =
        normalise(rawPath).startsWith("/v1/messages")
            ? MessagesApi.CREATE.error(refused)
            : Api.assayError(refused);
    return isOpenRouters(rawPath) ? OpenRouterForms.withNumericCode(body, refused.status()) : body;
  }
}
