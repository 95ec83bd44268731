package network.assay.contracts.service;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import org.jspecify.annotations.Nullable;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.Sign;
import org.web3j.crypto.TransactionEncoder;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Signs with a key in a Web3Signer, through its eth1 REST API: {@code GET /api/v1/eth1/publicKeys}
 * and {@code POST /api/v1/eth1/sign/KEY}. The latter takes the bytes to hash and sign, or, from API
 * version 1.2.0, a digest with {@code applyHash} set to false.
 *
 * <p>Every returned signature is verified against the account's address and the digest. Liveness
 * requires that the signer responds and holds the key.
 */
public final class Web3SignerTx implements TxSigner, EcdsaSigner {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Enough for a list of ten thousand public keys. */
  private static final int ANSWER_BYTES_MAX = 2 << 20;

  private static final int PUBLIC_KEY_BYTES = 64;

  private final URI base;
  private final Address address;
  private final String keyName;
  private final BoundedHttp http = new BoundedHttp(TIMEOUT, ANSWER_BYTES_MAX);

  private Web3SignerTx(URI base, Address address, String keyName) {
    this.base = base;
    this.address = address;
    this.keyName = keyName;
  }

  /**
   * Looks up the account's key at the signer.
   *
   * @param base the signer's URL, such as http://127.0.0.1:9000
   * @throws ConfigProblem if the signer does not respond or has no key for this account
   */
  public static Web3SignerTx open(URI base, Address address) {
    JsonNode keys;
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, ANSWER_BYTES_MAX)) {
      keys = json(base, ask(http, base, "/api/v1/eth1/publicKeys", null));
    }
    for (JsonNode each : keys) {
      String name = each.isString() ? each.asString() : "";
      if (belongs(name, address)) {
        return new Web3SignerTx(base, address, name);
      }
    }
    throw new ConfigProblem(
        "The signer at %s holds %s keys, but none of them is %s's."
            .formatted(base, keys.size(), address));
  }

  private static boolean belongs(String publicKey, Address address) {
    try {
      byte[] point = Hex.decode(publicKey, PUBLIC_KEY_BYTES + 1);
      int from = point.length - PUBLIC_KEY_BYTES;
      return from >= 0
          && Address.of(Keccak.hash(Arrays.copyOfRange(point, from, point.length)).toArray(), 12)
              .equals(address);
    } catch (ProtocolException e) {
      return false;
    }
  }

  @Override
  public Address address() {
    return address;
  }

  @Override
  public SignedTx sign(UnsignedTx tx) {
    RawTransaction raw =
        RawTransaction.createTransaction(
            tx.chainId(),
            BigInteger.valueOf(tx.nonce()),
            BigInteger.valueOf(tx.gasLimit()),
            tx.to().map(Address::hex).orElse(""),
            tx.valueWei(),
            tx.data(),
            tx.priorityFeePerGas(),
            tx.maxFeePerGas());
    byte[] unsigned = TransactionEncoder.encode(raw);
    Signature signature = sign(Map.of("data", Hex.encode(unsigned)), Keccak.hash(unsigned));
    byte[] parts = signature.toArray();
    Sign.SignatureData data =
        new Sign.SignatureData(
            parts[64], Arrays.copyOfRange(parts, 0, 32), Arrays.copyOfRange(parts, 32, 64));
    byte[] signed = TransactionEncoder.encode(raw, data);
    return new SignedTx(Hex.encode(signed), Keccak.hash(signed).hex());
  }

  /** Signs a digest. This fails if the Web3Signer is too old to support {@code applyHash}. */
  @Override
  public Signature sign(Bytes32 digest) {
    return sign(Map.of("data", digest.hex(), "applyHash", false), digest);
  }

  private Signature sign(Map<String, Object> request, Bytes32 digest) {
    String path = "/api/v1/eth1/sign/" + keyName;
    String answer = ask(http, base, path, Json.write(request)).strip().replace("\"", "");
    try {
      Signature signature = Signature.fromHex(answer);
      Optional<Address> signer = Secp256k1.recover(digest, signature);
      if (!signer.equals(Optional.of(address))) {
        throw new ConfigProblem(
            "The signer at %s returned a signature of %s instead of %s%s."
                .formatted(
                    base,
                    signer.map(Address::hex).orElse("nobody"),
                    address,
                    request.containsKey("applyHash")
                        ? ": a version whose eth1 interface is older than 1.2.0 cannot sign votes"
                        : ""));
      }
      return signature;
    } catch (ProtocolException e) {
      throw new ConfigProblem(
          "The signer at %s returned an invalid signature: %s".formatted(base, e.getMessage()), e);
    }
  }

  private static String ask(BoundedHttp http, URI base, String path, @Nullable String body) {
    URI uri = URI.create(base.toString().replaceAll("/+$", "") + path);
    try {
      BoundedHttp.Answer answer = body == null ? http.get(uri) : http.postJson(uri, body);
      if (!answer.isOk()) {
        throw new ConfigProblem(
            "The signer at %s returned HTTP %s for %s.".formatted(base, answer.status(), path));
      }
      return new String(answer.body().toArray(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new ConfigProblem("the signer at " + base + " does not answer: " + e.getMessage(), e);
    }
  }

  private static JsonNode json(URI base, String text) {
    try {
      JsonNode read = Json.mapper().readTree(text);
      if (!read.isArray()) {
        throw new ConfigProblem(
            "The signer at %s did not return a list of public keys: %s"
                .formatted(base, read.getNodeType()));
      }
      return read;
    } catch (JacksonException e) {
      throw new ConfigProblem("The signer at " + base + " returned invalid JSON.", e);
    }
  }
}
