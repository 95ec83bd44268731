package network.assay.testchain.bench.year;

import java.net.URI;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.devnet.DevnetException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** JSON-RPC calls straight to the chain, which no role's count includes. */
record Anvil(URI url) {
  /** So many transactions of the set-up fill about half a block, which keeps the base fee down. */
  private static final int BATCH = 128;

  private static final long GAS = 400_000;

  static String quantity(long value) {
    return "0x" + Long.toHexString(value);
  }

  private static Map<String, Object> request(String method, Object... params) {
    return Map.of("jsonrpc", "2.0", "id", 1, "method", method, "params", params);
  }

  /** The response to a call or a batch, with any errors in it. */
  JsonNode post(Object body) {
    HttpRequest request =
        LocalHttp.request(url.getPort(), "/")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    return JsonMapper.shared()
        .readTree(
            LocalHttp.send(request)
                .orElseThrow(() -> new DevnetException("Anvil does not answer.")));
  }

  JsonNode call(String method, Object... params) {
    return result(post(request(method, params)));
  }

  private List<JsonNode> callEach(String method, List<?> arguments) {
    return post(arguments.stream().map(each -> request(method, each)).toList())
        .valueStream()
        .map(Anvil::result)
        .toList();
  }

  private static JsonNode result(JsonNode response) {
    if (response.has("error")) {
      throw new DevnetException("Anvil refused a call: " + response.path("error") + ".");
    }
    return response.path("result");
  }

  long head() {
    return Long.decode(call("eth_blockNumber").asString());
  }

  /** Gives the account about 9 ETH. */
  void giveGas(Address account) {
    var _ = call("anvil_setBalance", account.hex(), quantity(Long.MAX_VALUE));
  }

  void mine() {
    var _ = call("evm_mine");
  }

  /** Sends the transactions without signatures, and mines them at once. All must succeed. */
  void execute(Address sender, List<TxIntent> transactions) {
    for (List<TxIntent> batch :
        transactions.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      List<JsonNode> hashes = callEach("eth_sendTransaction", numbered(sender, batch));
      mine();
      for (JsonNode receipt : callEach("eth_getTransactionReceipt", hashes)) {
        if (!receipt.path("status").asString("").equals("0x1")) {
          throw new DevnetException(
              "The transaction \"%s\" failed: %s.".formatted(batch.getFirst().id(), receipt));
        }
      }
    }
  }

  private List<Map<String, String>> numbered(Address sender, List<TxIntent> batch) {
    long nonce = Long.decode(call("eth_getTransactionCount", sender.hex(), "pending").asString());
    List<Map<String, String>> calls = new ArrayList<>();
    for (TxIntent intent : batch) {
      calls.add(
          Map.of(
              "from", sender.hex(),
              "to", intent.to().orElseThrow().hex(),
              "data", intent.data(),
              "gas", quantity(GAS),
              "nonce", quantity(nonce + calls.size())));
    }
    return calls;
  }
}
