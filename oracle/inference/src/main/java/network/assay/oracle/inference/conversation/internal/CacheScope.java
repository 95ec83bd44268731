package network.assay.oracle.inference.conversation.internal;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Divides a wallet's prompt cache on a device. The scope travels in a field that every rules
 * version accepts and ignores, so it changes no check of a response.
 */
public final class CacheScope {
  private static final String FIELD = "prompt_cache_key";

  /** Clients use other values as routing hints, and expect them to share a cache. */
  private static final String PREFIX = "assay-scope:";

  private CacheScope() {}

  /** Sets a chat request's scope, in place of any value that it has. */
  public static void set(ObjectNode request, String name) {
    request.put(FIELD, PREFIX + name);
  }

  /**
   * The scope of a sealed request that comes with a secret. Nobody without the secret can name it,
   * and the request's own scope still divides it.
   */
  public static Bytes32 within(Bytes32 secret, byte[] body) {
    return Keccak.hash(secret.toArray(), of(body).toArray());
  }

  /** The hash of a request's scope, or zero if it has none. */
  public static Bytes32 of(byte[] body) {
    try (JsonParser in = JsonMapper.shared().createParser(body)) {
      for (in.nextToken(); in.nextToken() == JsonToken.PROPERTY_NAME; in.skipChildren()) {
        if (in.nextToken() == JsonToken.VALUE_STRING && in.currentName().equals(FIELD)) {
          String value = in.getString();
          return value.startsWith(PREFIX) ? Keccak.hashUtf8(value) : Bytes32.ZERO;
        }
      }
      return Bytes32.ZERO;
    } catch (JacksonException _) {
      // The workload refuses a malformed request, with a better message.
      return Bytes32.ZERO;
    }
  }
}
