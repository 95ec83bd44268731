package network.assay.testchain.bench.gas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcHex;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.testchain.devnet.HardhatChain;
import network.assay.testchain.devnet.TestChain;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client for an Anvil or Hardhat node that mines instantly and can impersonate any account. The
 * gas of a transaction does not depend on its signature.
 */
public final class GasChain {
  private static final JsonMapper JSON = JsonMapper.shared();

  /** The time at which the clock is stopped, in Unix seconds. It must be in the future. */
  private static final long CLOCK_S = 2_000_000_000L;

  private final URI rpc;
  private final HttpClient http;

  /** The accounts that have already been given ETH for gas. */
  private final Set<Address> rich = ConcurrentHashMap.newKeySet();

  /** The chain time while the clock is stopped, otherwise 0. */
  private long stoppedAtS;

  private final boolean hardhat;

  /** The hashes of the transactions whose new storage slots are being counted. */
  private @Nullable List<String> counted;

  public GasChain(URI rpc, HttpClient http) {
    this(rpc, http, false);
  }

  public GasChain(TestChain chain, HttpClient http) {
    this(chain.rpc(), http, chain.kind() == TestChain.Kind.HARDHAT);
  }

  private GasChain(URI rpc, HttpClient http, boolean hardhat) {
    this.rpc = rpc;
    this.http = http;
    this.hardhat = hardhat;
  }

  /**
   * Stops the chain's clock, so that only {@link #pass} advances it. The block time decides in
   * which storage slot a payment is recorded, and thus affects its gas. With a fixed clock, the
   * figures do not depend on when or how fast the benchmark runs.
   */
  public GasChain stopClock() {
    setClock(CLOCK_S);
    if (!hardhat) {
      ask("anvil_setBlockTimestampInterval", 0);
    }
    return this;
  }

  private void setClock(long nowS) {
    ask("evm_setNextBlockTimestamp", nowS);
    ask("evm_mine");
    stoppedAtS = nowS;
  }

  /** Deploys the contracts as {@code assay deploy} does, with its journal in this folder. */
  public static AssayContracts deploy(
      RpcEndpoints rpc, PrivateKey deployer, Path folder, DeploymentPlan plan) {
    try (SqliteStore store = SqliteStore.open(folder.resolve("deployer.db"));
        TransactionSender sender =
            new TransactionSender(
                rpc,
                KeySigner.of(deployer),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      return new AssayContracts(rpc, new Deployer(rpc, sender).deploy(plan));
    }
  }

  /** Makes a JSON-RPC call and returns its result. Throws on an error response. */
  public JsonNode ask(String method, Object... params) {
    Map<String, Object> request = new LinkedHashMap<>();
    request.put("jsonrpc", "2.0");
    request.put("id", 1);
    request.put("method", method);
    request.put("params", List.of(params));
    try {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(rpc)
                  .header("content-type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(request)))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      JsonNode answer = JSON.readTree(response.body());
      if (answer.has("error")) {
        throw new IllegalStateException(method + ": " + answer.get("error"));
      }
      return answer.get("result");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Sends a transaction and returns its total gas. Throws if it reverts. */
  public long send(Address from, TxIntent intent) {
    if (rich.add(from)) {
      ask("hardhat_setBalance", from.hex(), "0xd3c21bcecceda1000000");
      if (hardhat) {
        ask("hardhat_impersonateAccount", from.hex());
      }
    }
    Map<String, String> transaction = new LinkedHashMap<>();
    transaction.put("from", from.hex());
    intent.to().ifPresent(to -> transaction.put("to", to.hex()));
    transaction.put("data", intent.data());
    JsonNode receipt = mine(transaction);
    if (!receipt.get("status").asString().equals("0x1")) {
      throw new IllegalStateException(
          intent.id() + " reverted: " + ask("eth_call", transaction, "latest"));
    }
    if (counted != null) {
      counted.add(receipt.get("transactionHash").asString());
    }
    return number(receipt.get("gasUsed"));
  }

  /** Sends a transaction with the maximum gas limit, which is faster than estimating it. */
  private JsonNode mine(Map<String, String> transaction) {
    if (!hardhat) {
      transaction.put("gas", RpcHex.ofQuantity(GasLimits.EXECUTION_GAS_MAX));
      return ask("eth_sendTransactionSync", transaction);
    }
    transaction.put("gas", RpcHex.ofQuantity(HardhatChain.BLOCK_GAS));
    if (stoppedAtS != 0) {
      ask("evm_setNextBlockTimestamp", stoppedAtS);
    }
    return ask("eth_getTransactionReceipt", ask("eth_sendTransaction", transaction).asString());
  }

  /** Counts the storage slots that the action's transactions change from zero. Anvil only. */
  long newSlots(Runnable action) {
    List<String> hashes = new ArrayList<>();
    counted = hashes;
    action.run();
    counted = null;
    Map<String, Object> tracer =
        Map.of("tracer", "prestateTracer", "tracerConfig", Map.of("diffMode", true));
    long slots = 0;
    for (String hash : hashes) {
      JsonNode diff = ask("debug_traceTransaction", hash, tracer);
      for (Map.Entry<String, JsonNode> account : diff.path("post").properties()) {
        JsonNode before = diff.path("pre").path(account.getKey()).path("storage");
        slots +=
            account.getValue().path("storage").properties().stream()
                .filter(slot -> isZero(before.path(slot.getKey())) && !isZero(slot.getValue()))
                .count();
      }
    }
    return slots;
  }

  private static boolean isZero(JsonNode word) {
    return word.isMissingNode() || word.asString().matches("0x0*");
  }

  public long now() {
    return stoppedAtS == 0
        ? number(ask("eth_getBlockByNumber", "latest", false).get("timestamp"))
        : stoppedAtS;
  }

  public void pass(long seconds) {
    setClock(now() + seconds);
  }

  public static long number(JsonNode hex) {
    return new BigInteger(hex.asString().substring(2), 16).longValueExact();
  }
}
