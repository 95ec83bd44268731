package network.assay.oracle.node.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import org.web3j.crypto.ECKeyPair;
import org.web3j.utils.Numeric;
import tools.jackson.databind.JsonNode;

/** Answers as Web3Signer's eth1 REST interface does, for the keys that it was given. */
public final class TestSigner implements AutoCloseable {
  private static final String SIGN = "/api/v1/eth1/sign/";

  private final HttpServer server;
  private final Map<String, Secp256k1.PrivateKey> keys = new ConcurrentHashMap<>();
  private final AtomicInteger signed = new AtomicInteger();
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean signsDigests = true;

  public TestSigner() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/api/v1/eth1/publicKeys", e -> answer(e, Json.write(keys.keySet())));
    server.createContext(SIGN, this::sign);
    server.start();
  }

  public void add(Secp256k1.PrivateKey key) {
    BigInteger secret = new BigInteger(1, key.secretBytes());
    keys.put(
        Numeric.toHexStringWithPrefixZeroPadded(ECKeyPair.create(secret).getPublicKey(), 128), key);
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** As versions did that hash whatever they are given. */
  public void hashAlways() {
    signsDigests = false;
  }

  /** Answers the next requests for a signature with HTTP 503. */
  public void refuse(int requests) {
    refusals.set(requests);
  }

  /** How often it signed. */
  public int signed() {
    return signed.get();
  }

  private void sign(HttpExchange exchange) throws IOException {
    if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      exchange.sendResponseHeaders(503, -1);
      exchange.close();
      return;
    }
    String name = exchange.getRequestURI().getPath().substring(SIGN.length());
    JsonNode asked = Json.mapper().readTree(exchange.getRequestBody().readAllBytes());
    byte[] data = Hex.decode(asked.get("data").asString(), 1 << 18);
    boolean isDigest = signsDigests && !asked.path("applyHash").asBoolean(true);
    signed.incrementAndGet();
    answer(exchange, keys.get(name).sign(isDigest ? Bytes32.of(data) : Keccak.hash(data)).hex());
  }

  private static void answer(HttpExchange exchange, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
