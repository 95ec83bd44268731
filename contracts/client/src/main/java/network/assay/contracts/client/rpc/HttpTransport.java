package network.assay.contracts.client.rpc;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** JSON-RPC over HTTP. */
final class HttpTransport implements Transport {
  private static final MediaType JSON = MediaType.get("application/json");

  private final HttpUrl url;
  private final OkHttpClient http;
  private final int answerBytesMax;

  HttpTransport(URI url, RpcConfig config) {
    this.url = HttpUrl.get(url.toString());
    this.answerBytesMax = config.answerBytesMax();
    this.http =
        new OkHttpClient.Builder()
            .connectTimeout(config.connectTimeout())
            .callTimeout(config.callTimeout())
            .readTimeout(config.callTimeout())
            .followRedirects(false)
            .build();
  }

  @Override
  public JsonNode exchange(JsonNode message) throws IOException {
    RequestBody payload = RequestBody.create(message.toString(), JSON);
    try (Response response =
        http.newCall(new Request.Builder().url(url).post(payload).build()).execute()) {
      byte[] body = body(response);
      // Some nodes send their JSON-RPC errors with status 400.
      if (response.code() != 200 && response.code() != 400) {
        throw new HttpFailure(
            response.code(),
            Throttle.retryAfter(response.header("Retry-After"), Instant.now()),
            errorMessage(body));
      }
      return JsonMapper.shared().readTree(body);
    }
  }

  private byte[] body(Response response) throws IOException {
    ResponseBody answer = response.body();
    byte[] body = answer == null ? new byte[0] : answer.byteStream().readNBytes(answerBytesMax + 1);
    if (body.length > answerBytesMax) {
      throw new TooLarge(answerBytesMax);
    }
    return body;
  }

  private static String errorMessage(byte[] body) {
    try {
      JsonNode message = JsonMapper.shared().readTree(body).at("/error/message");
      return message.isString() ? message.asString() : "";
    } catch (JacksonException e) {
      return "";
    }
  }

  @Override
  public void close() {
    http.dispatcher().executorService().shutdown();
    http.connectionPool().evictAll();
  }
}
