package network.assay.contracts.cli.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.service.BoundedHttp;
import tools.jackson.databind.JsonNode;

/**
 * Etherscan's API v2. It reports most errors with HTTP 200, as a sentence in {@code result}.
 *
 * <p>Sources: docs.etherscan.io, "Verify with the API"; for the sentences, the client in
 * NomicFoundation/hardhat, hardhat-verify.
 */
public final class Etherscan implements Explorer {
  private final URI api;
  private final String key;

  public Etherscan(URI api, String key) {
    this.api = api;
    this.key = key;
  }

  @Override
  public String name() {
    return "Etherscan";
  }

  @Override
  public Reply submit(BoundedHttp http, long chainId, ContractSource source) throws IOException {
    Map<String, String> fields =
        Map.of(
            "contractaddress", source.address().hex(),
            "sourceCode", source.standardJson(),
            "codeformat", "solidity-standard-json-input",
            "contractname", source.identifier(),
            "compilerversion", "v" + source.compilerVersion(),
            "constructorArguments", source.constructorArguments().substring(2));
    HttpRequest request =
        HttpRequest.newBuilder(uri(chainId, Map.of("action", "verifysourcecode")))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form(fields)))
            .build();
    return reply(http.send(request), Status.QUEUED);
  }

  @Override
  public Reply poll(BoundedHttp http, long chainId, String job) throws IOException {
    URI uri = uri(chainId, Map.of("action", "checkverifystatus", "guid", job));
    Reply reply = reply(http.get(uri), Status.FAILED);
    return reply.text().equals("Pass - Verified") ? new Reply(Status.VERIFIED, "verified") : reply;
  }

  private Reply reply(BoundedHttp.Answer answer, Status ifOk) {
    JsonNode body = Explorer.json(answer);
    // An error may quote the request.
    String text = body.path("result").asString("HTTP " + answer.status()).replace(key, "***");
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.contains("already verified")) {
      return new Reply(Status.VERIFIED, "already verified");
    }
    if (lower.contains("api key") || lower.contains("chainid") || lower.contains("api access")) {
      return new Reply(Status.REFUSED, text);
    }
    if (Explorer.isTemporary(answer)
        || lower.matches("(?s).*(pending in queue|rate limit|unable to locate contractcode).*")) {
      return new Reply(Status.RETRY, text);
    }
    return new Reply(body.path("status").asString("").equals("1") ? ifOk : Status.FAILED, text);
  }

  private URI uri(long chainId, Map<String, String> action) {
    Map<String, String> common =
        Map.of("chainid", "" + chainId, "module", "contract", "apikey", key);
    return URI.create(api + "?" + form(common) + "&" + form(action));
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
        .collect(Collectors.joining("&"));
  }
}
