package network.assay.contracts.cli.explorer;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sourcify's API v2. Source: argotorg/sourcify, services/server/src/apiv2.yaml.
 *
 * @param creations the creating transactions, as far as they are known
 */
public record Sourcify(URI server, Map<Address, String> creations) implements Explorer {
  private static final String ALREADY_VERIFIED = "already_verified";

  @Override
  public String name() {
    return "Sourcify";
  }

  @Override
  public Reply submit(BoundedHttp http, long chainId, ContractSource source) throws IOException {
    ObjectNode request = Json.mapper().createObjectNode();
    request.set("stdJsonInput", Json.mapper().readTree(source.standardJson()));
    request.put("compilerVersion", source.compilerVersion());
    request.put("contractIdentifier", source.identifier());
    if (creations.containsKey(source.address())) {
      request.put("creationTransactionHash", creations.get(source.address()));
    }
    BoundedHttp.Answer answer =
        http.postJson(verify(chainId + "/" + source.address()), Json.write(request));
    JsonNode body = Explorer.json(answer);
    String job = body.path("verificationId").asString("");
    return answer.isOk() && job.matches("[0-9a-fA-F-]{36}")
        ? new Reply(Status.QUEUED, job)
        : error(answer, body);
  }

  @Override
  public Reply poll(BoundedHttp http, long chainId, String job) throws IOException {
    BoundedHttp.Answer answer = http.get(verify(job));
    JsonNode body = Explorer.json(answer);
    if (!answer.isOk()) {
      return error(answer, body);
    }
    if (!body.path("isJobCompleted").asBoolean(false)) {
      return new Reply(Status.RETRY, "the job is still queued");
    }
    JsonNode match = body.path("contract").path("match");
    return match.isString()
        ? new Reply(Status.VERIFIED, "verified (" + match.stringValue() + ")")
        : error(answer, body.path("error"));
  }

  private static Reply error(BoundedHttp.Answer answer, JsonNode error) {
    String code = error.path("customCode").asString("HTTP " + answer.status());
    if (code.equals(ALREADY_VERIFIED)) {
      return new Reply(Status.VERIFIED, "already verified");
    }
    String text = code + ": " + error.path("message").asString("unexpected response");
    if (code.equals("unsupported_chain")) {
      return new Reply(Status.REFUSED, text);
    }
    return new Reply(Explorer.isTemporary(answer) ? Status.RETRY : Status.FAILED, text);
  }

  private URI verify(String path) {
    return URI.create(server.toString().replaceFirst("/+$", "") + "/v2/verify/" + path);
  }
}
