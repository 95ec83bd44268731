package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.json.StrictJson;
import network.assay.oracle.verify.attest.wire.SavedFile;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Extracts Intel DCAP collateral from the file layouts that services and libraries use, without
 * changing signed bytes. The layouts are a JSON document per quote, an HTTP response with headers,
 * a percent-encoded certificate chain, and signed objects nested in JSON.
 *
 * <p>The JSON document holds {@code tcb_info} or {@code tcbInfo}, whose signature may be a separate
 * member. It also holds {@code pck_crl} and issuer chains, as C strings or bytes.
 */
final class QuoteCollateral {
  private static final int BYTES_MAX = 8 << 20;
  private static final int DEPTH_MAX = 4;
  private static final int EMBEDDED_MAX = 32;
  private static final int HEADERS_MAX = 64;
  private static final String REASON = "MALFORMED_JSON";
  private static final String ENCODED_PEM = "-----BEGIN%20CERTIFICATE";

  /** The JSON keys of CRLs and certificate chains, in lower case and without separators. */
  private static final Set<String> PLAIN =
      Set.of(
          "pckcrl",
          "rootcacrl",
          "rootcrl",
          "pckcrlissuerchain",
          "tcbinfoissuerchain",
          "qeidentityissuerchain",
          "enclaveidentityissuerchain",
          "pckcertificatechain",
          "pckcertchain");

  private QuoteCollateral() {}

  /** Splits a file into collateral items in Intel's formats. An unknown layout yields no items. */
  static List<byte[]> parts(byte[] raw) {
    int first = 0;
    while (first < raw.length && raw[first] <= ' ' && raw[first] >= 0) {
      first++;
    }
    if (first == raw.length || raw.length > BYTES_MAX) {
      return List.of();
    }
    return switch (raw[first]) {
      case '{', '[' -> json(raw);
      case 'H' -> answer(raw);
      case '-' -> encoded(raw);
      default -> List.of();
    };
  }

  private static List<byte[]> json(byte[] raw) {
    JsonNode root;
    try {
      root = StrictJson.parse(raw, BYTES_MAX, REASON);
    } catch (AttestException e) {
      return List.of();
    }
    List<byte[]> parts = new ArrayList<>();
    named(root, 0, parts);
    embedded(raw, parts);
    return parts;
  }

  private static void named(JsonNode node, int depth, List<byte[]> parts) {
    if (depth > DEPTH_MAX) {
      return;
    }
    if (node.isObject()) {
      Map<String, JsonNode> members = new LinkedHashMap<>();
      for (String name : node.propertyNames()) {
        members.putIfAbsent(
            name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT), node.get(name));
      }
      signed(members, "tcbinfo", "tcbInfo", parts);
      signed(members, "qeidentity", "enclaveIdentity", parts);
      PLAIN.forEach(name -> plain(members.get(name), parts));
    }
    if (node.isObject() || node.isArray()) {
      node.forEach(inner -> {
        if (inner.isObject() || inner.isArray()) {
          named(inner, depth + 1, parts);
        }
      });
    }
  }

  /** Adds a signed object that is stored either whole, or as a body and a separate signature. */
  private static void signed(
      Map<String, JsonNode> members, String key, String member, List<byte[]> parts) {
    JsonNode body = members.get(key);
    if (body == null || !body.isString()) {
      return;
    }
    String text = terminated(body.stringValue());
    JsonNode signature = members.get(key + "signature");
    if (signature == null) {
      parts.add(text.getBytes(UTF_8));
      return;
    }
    String hex = signature.isString() ? signature.stringValue() : hex(signature);
    String whole = "{\"" + member + "\":" + text + ",\"signature\":\"" + hex + "\"}";
    parts.add(whole.getBytes(UTF_8));
  }

  private static String terminated(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == 0) {
      end--;
    }
    return text.substring(0, end);
  }

  private static String hex(JsonNode values) {
    StringBuilder text = new StringBuilder();
    values.forEach(value -> text.append("%02x".formatted(value.asInt(0) & 0xFF)));
    return text.toString();
  }

  private static void plain(@Nullable JsonNode node, List<byte[]> parts) {
    if (node == null) {
      return;
    }
    if (node.isArray()) {
      byte[] values = new byte[node.size()];
      int at = 0;
      for (JsonNode value : node) {
        values[at++] = (byte) value.asInt(0);
      }
      parts.add(values);
    } else if (node.isString()) {
      byte[] text = terminated(node.stringValue()).getBytes(UTF_8);
      List<byte[]> chain = encoded(text);
      if (!chain.isEmpty()) {
        parts.addAll(chain);
        return;
      }
      byte[] decoded =
          text.length > 0 && text[0] == '-' ? null : SavedFile.decode(text).orElse(null);
      parts.add(decoded == null ? text : decoded);
    }
  }

  /** Copies the signed objects embedded in the JSON text, byte for byte. */
  private static void embedded(byte[] raw, List<byte[]> parts) {
    String text = new String(raw, ISO_8859_1);
    for (String name : List.of("\"tcbInfo\"", "\"enclaveIdentity\"")) {
      int at = text.indexOf(name);
      for (int found = 0; at >= 0 && found < EMBEDDED_MAX; found++) {
        int open = before(text, at);
        int end = open < 0 ? -1 : closing(text, open);
        if (end > 0 && text.substring(open, end).contains("\"signature\"")) {
          parts.add(Arrays.copyOfRange(raw, open, end));
        }
        at = text.indexOf(name, at + 1);
      }
    }
  }

  /** Returns the index of the opening brace directly before the JSON key at {@code at}, or -1. */
  private static int before(String text, int at) {
    int open = at - 1;
    while (open >= 0 && text.charAt(open) <= ' ') {
      open--;
    }
    return open >= 0 && text.charAt(open) == '{' ? open : -1;
  }

  /** Returns the index after the brace that closes {@code open}, or -1. Skips braces in strings. */
  private static int closing(String text, int open) {
    int depth = 0;
    boolean quoted = false;
    for (int i = open; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quoted) {
        if (c == '\\') {
          i++;
        } else if (c == '"') {
          quoted = false;
        }
      } else if (c == '"') {
        quoted = true;
      } else if (c == '{') {
        depth++;
      } else if (c == '}' && --depth == 0) {
        return i + 1;
      }
    }
    return -1;
  }

  /** Extracts the body of a saved HTTP response, and the issuer chains in its headers. */
  private static List<byte[]> answer(byte[] raw) {
    String text = new String(raw, ISO_8859_1);
    if (!text.startsWith("HTTP/")) {
      return List.of();
    }
    int end = text.indexOf("\r\n\r\n");
    int gap = 4;
    if (end < 0) {
      end = text.indexOf("\n\n");
      gap = 2;
    }
    if (end < 0) {
      return List.of();
    }
    List<byte[]> parts = new ArrayList<>();
    parts.add(Arrays.copyOfRange(raw, end + gap, raw.length));
    for (String line : text.substring(0, end).split("\r?\n", HEADERS_MAX)) {
      int from = line.indexOf(ENCODED_PEM);
      if (from >= 0) {
        parts.addAll(encoded(line.substring(from).strip().getBytes(ISO_8859_1)));
      }
    }
    return parts;
  }

  /** Decodes a percent-encoded certificate chain, as sent in an HTTP header. */
  private static List<byte[]> encoded(byte[] raw) {
    String text = new String(raw, ISO_8859_1).strip();
    if (!text.startsWith(ENCODED_PEM)) {
      return List.of();
    }
    try {
      return List.of(URLDecoder.decode(text, UTF_8).getBytes(UTF_8));
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }
}
