package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import network.assay.contracts.service.Json;
import tools.jackson.databind.JsonNode;

/**
 * Stand-ins for Sourcify's and Etherscan's API v2. They compile what is submitted and compare it
 * with the chain. Each asks once for a retry, and each job is pending at its first poll.
 */
final class FakeExplorers implements AutoCloseable {
  static final String KEY = "STANDIN7KEY7ONLY7FOR7THIS7TEST";
  static final Path CONTRACTS = Path.of("..").toAbsolutePath().normalize();

  private final HttpServer server;
  private final UnaryOperator<String> codeAt;
  private final UnaryOperator<String> creationCodeOf;
  private final Map<JsonNode, JsonNode> compiled = new HashMap<>();
  private final Map<String, Boolean> jobs = new HashMap<>();
  private final Set<String> seen = new HashSet<>();
  private final Set<String> verified = new HashSet<>();

  private record Response(int status, Object body) {}

  /** Both functions map an address to hexadecimal code with the prefix 0x. */
  FakeExplorers(UnaryOperator<String> codeAt, UnaryOperator<String> creationCodeOf)
      throws IOException {
    this.codeAt = codeAt;
    this.creationCodeOf = creationCodeOf;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/server/v2/verify/", exchange -> send(exchange, sourcify(exchange)));
    server.createContext("/v2/api", exchange -> send(exchange, etherscan(exchange)));
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private Response sourcify(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    if (exchange.getRequestMethod().equals("GET")) {
      return sourcifyJob(path[4]);
    }
    JsonNode request = Json.mapper().readTree(exchange.getRequestBody());
    String address = path[5];
    if (!path[4].equals("31337")) {
      return sourcifyError(400, "unsupported_chain");
    } else if (!hasType(exchange, "application/json") || !request.path("stdJsonInput").isObject()) {
      return sourcifyError(400, "invalid_parameter");
    } else if (seen.add("sourcify")) {
      return sourcifyError(429, "too_many_requests");
    } else if (verified.contains("sourcify" + address)) {
      return sourcifyError(409, "already_verified");
    }
    JsonNode evm =
        compile(
            request.path("stdJsonInput"),
            request.path("contractIdentifier").asString(),
            request.path("compilerVersion").asString());
    boolean matches =
        sameRuntime(evm.path("deployedBytecode").path("object").asString(""), address);
    return new Response(202, Map.of("verificationId", job("sourcify" + address, matches)));
  }

  /** The compiler leaves zeros where the constructor writes immutables. */
  private boolean sameRuntime(String compiledCode, String address) {
    String pattern = compiledCode.replace("7f" + "00".repeat(32), "7f.{64}");
    return !compiledCode.isEmpty() && codeAt.apply(address).substring(2).matches(pattern);
  }

  private Response sourcifyJob(String id) {
    if (seen.add(id)) {
      return new Response(200, Map.of("isJobCompleted", false, "verificationId", id));
    }
    return new Response(
        200,
        jobs.getOrDefault(id, false)
            ? Map.of("isJobCompleted", true, "contract", Map.of("match", "exact_match"))
            : Map.of("isJobCompleted", true, "error", sourcifyError(200, "no_match").body()));
  }

  private static Response sourcifyError(int status, String code) {
    return new Response(status, Map.of("customCode", code, "message", "From the stand-in."));
  }

  private Response etherscan(HttpExchange exchange) throws IOException {
    Map<String, String> query = form(exchange.getRequestURI().getRawQuery());
    if ("FREEKEY".equals(query.get("apikey"))) {
      return result(false, "Free API access is not supported for this chain.");
    } else if (!KEY.equals(query.get("apikey"))) {
      return result(false, "Invalid API Key " + query.get("apikey"));
    } else if (!"31337".equals(query.get("chainid")) || !"contract".equals(query.get("module"))) {
      return result(false, "Missing or unsupported chainid parameter");
    } else if ("checkverifystatus".equals(query.get("action"))) {
      String id = query.getOrDefault("guid", "");
      boolean passed = jobs.getOrDefault(id, false);
      return seen.add(id)
          ? result(false, "Pending in queue")
          : result(passed, passed ? "Pass - Verified" : "Fail - Unable to verify");
    } else if (!"verifysourcecode".equals(query.get("action"))
        || !hasType(exchange, "application/x-www-form-urlencoded")) {
      return result(false, "Error! Missing Or invalid Action name");
    }
    return etherscanSubmission(form(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
  }

  private Response etherscanSubmission(Map<String, String> fields) throws IOException {
    String address = fields.getOrDefault("contractaddress", "");
    String version = fields.getOrDefault("compilerversion", "");
    if (!"solidity-standard-json-input".equals(fields.get("codeformat"))
        || !version.startsWith("v")) {
      return result(false, "Invalid codeformat or compiler version");
    } else if (seen.add("etherscan")) {
      return result(false, "Unable to locate ContractCode at " + address);
    } else if (verified.contains("etherscan" + address)) {
      return result(false, "Contract source code already verified");
    }
    JsonNode input = Json.mapper().readTree(fields.getOrDefault("sourceCode", ""));
    JsonNode evm = compile(input, fields.getOrDefault("contractname", ""), version.substring(1));
    String creation =
        "0x"
            + evm.path("bytecode").path("object").asString("")
            + fields.get("constructorArguments");
    return result(true, job("etherscan" + address, creation.equals(creationCodeOf.apply(address))));
  }

  private static Response result(boolean ok, String text) {
    return new Response(200, Map.of("status", ok ? "1" : "0", "result", text));
  }

  private String job(String contract, boolean matches) {
    String id = UUID.randomUUID().toString();
    jobs.put(id, matches);
    if (matches) {
      verified.add(contract);
    }
    return id;
  }

  /** The contract's code. Missing if the name or the compiler version is wrong. */
  private JsonNode compile(JsonNode input, String identifier, String version) throws IOException {
    JsonNode output = compiled.get(input);
    if (output == null) {
      output = solc(Json.write(input));
      compiled.put(input, output);
    }
    String[] parts = identifier.split(":", 2);
    JsonNode contract = output.path("contracts").path(parts[0]).path(parts[parts.length - 1]);
    JsonNode metadata = Json.mapper().readTree(contract.path("metadata").asString("{}"));
    return contract.path(
        version.equals(metadata.at("/compiler/version").asString("")) ? "evm" : "");
  }

  static JsonNode solc(String input) throws IOException {
    Process solc =
        new ProcessBuilder("node", CONTRACTS.resolve("solc").toString(), "--standard-json")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var in = solc.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    return Json.mapper().readTree(solc.getInputStream());
  }

  private static boolean hasType(HttpExchange exchange, String type) {
    return type.equals(exchange.getRequestHeaders().getFirst("Content-Type"));
  }

  private static Map<String, String> form(String text) {
    return Arrays.stream(text.split("&"))
        .map(field -> field.split("=", 2))
        .collect(Collectors.toMap(field -> field[0], field -> URLDecoder.decode(field[1], UTF_8)));
  }

  private static void send(HttpExchange exchange, Response response) throws IOException {
    try (exchange) {
      byte[] body = Json.write(response.body()).getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
