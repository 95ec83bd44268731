package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.HexFormat;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.conversation.internal.CacheScope;
import tools.jackson.databind.node.ObjectNode;

/** Gives each named key its own prompt cache, so that no fast answer reveals another's prompt. */
final class KeyScopes {
  /** Only this route has a prompt cache. The others would refuse the field. */
  private static final String CHAT_ROUTE = "/v1/chat/completions";

  private static final int NAME_BYTES = 16;

  /** Hides the keys' names from providers. Like the conversations, it ends with the process. */
  private static final byte[] SECRET = new SecureRandom().generateSeed(Bytes32.SIZE);

  private static final byte[] SEALED_SECRET = new SecureRandom().generateSeed(Bytes32.SIZE);

  private KeyScopes() {}

  /**
   * The secret scope of this process's sealed requests to one enclave. It outlasts their sessions,
   * and an enclave that is broken into learns no other's.
   */
  static Bytes32 secretFor(Bytes32 sealKey) {
    return Keccak.hash(SEALED_SECRET, sealKey.toArray());
  }

  /** The body with the key's scope. The owner uses the wallet's own cache. */
  static byte[] apply(String key, String route, byte[] body) {
    if (key.equals(NamedKey.OWNER) || !route.equals(CHAT_ROUTE)) {
      return body;
    }
    ObjectNode request = (ObjectNode) PreparedRequest.parse(body);
    byte[] hash = Keccak.hash(SECRET, key.getBytes(UTF_8)).toArray();
    CacheScope.set(request, HexFormat.of().formatHex(hash, 0, NAME_BYTES));
    return MarketApi.JSON.writeValueAsBytes(request);
  }
}
