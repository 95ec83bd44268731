package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.eventlog.JsonLog;
import network.assay.oracle.verify.attest.json.StrictJson;
import network.assay.oracle.verify.attest.snp.SnpJson;
import network.assay.oracle.verify.attest.wire.SavedFile;
import network.assay.oracle.verify.attest.x509.Der;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Removes the encodings around evidence: gzip, hex, base64, base64url, PEM, runtime containers, and
 * JSON members that hold one of these or a list of byte values.
 */
final class Unwrap {
  private static final int SHORTEST = 16;
  private static final int LEAVES_MAX = 4096;
  private static final int JSON_BYTES_MAX = 8 << 20;

  private static final int LAYER_BYTES_MAX = 32 << 20;

  /** Matches the start of a JSON object or array, up to the end of its first string. */
  private static final Pattern JSON_TEXT =
      Pattern.compile("\\s*+[\\[{][\\s\\w\\[\\]{},.+-]*+\"[^\"\\x00-\\x1f]*+\"");

  private Unwrap() {}

  /** Removes one layer of wrapping. Returns an empty list if no wrapping is recognised. */
  static List<byte[]> once(byte[] bytes) {
    if (startsLikeJson(bytes)) {
      return leaves(bytes);
    }
    List<byte[]> contained = Containers.contents(bytes);
    if (!contained.isEmpty()) {
      return contained;
    }
    // A certificate stays in PEM, the form in which verifiers look for it.
    return SavedFile.gunzip(bytes)
        .or(() -> SavedFile.decode(bytes))
        .map(SavedFile::content)
        .or(() ->
            SavedFile.unarmor(bytes).filter(inner -> inner.length > 0 && inner[0] != Der.SEQUENCE))
        .map(List::of)
        .orElse(List.of());
  }

  /**
   * Removes one layer from each value. A value without wrapping is kept, as a possible attachment.
   */
  static List<byte[]> each(List<byte[]> layer) {
    List<byte[]> next = new ArrayList<>();
    long bytes = 0;
    for (byte[] candidate : layer) {
      List<byte[]> inner = once(candidate);
      next.addAll(inner.isEmpty() ? List.of(candidate) : inner);
      bytes += inner.stream().mapToLong(part -> part.length).sum();
      if (next.size() >= LEAVES_MAX || bytes > LAYER_BYTES_MAX) {
        break;
      }
    }
    return next;
  }

  private static int firstVisible(byte[] bytes) {
    for (byte b : bytes) {
      if (b != ' ' && b != '\n' && b != '\r' && b != '\t') {
        return b;
      }
    }
    return -1;
  }

  private static List<byte[]> leaves(byte[] bytes) {
    List<byte[]> found = new ArrayList<>();
    json(bytes).ifPresent(root -> collect(root, found));
    return found;
  }

  static Optional<JsonNode> json(byte[] bytes) {
    try {
      return startsLikeJson(bytes)
          ? Optional.of(StrictJson.parse(bytes, JSON_BYTES_MAX, "MALFORMED_JSON"))
          : Optional.empty();
    } catch (AttestException e) {
      return Optional.empty();
    }
  }

  /** Returns the syntax error of text that starts like JSON but does not parse. */
  static Optional<String> jsonError(byte[] bytes) {
    try {
      if (JSON_TEXT.matcher(new String(bytes, ISO_8859_1)).lookingAt()) {
        var _ = StrictJson.parse(bytes, JSON_BYTES_MAX, "MALFORMED_JSON");
      }
      return Optional.empty();
    } catch (AttestException e) {
      return Optional.of(e.got());
    }
  }

  private static boolean startsLikeJson(byte[] bytes) {
    return "{[\"".indexOf(firstVisible(bytes)) >= 0;
  }

  /** Collects the bytes encoded in a JSON tree. The parser's depth limit bounds the recursion. */
  static void collect(JsonNode node, List<byte[]> into) {
    if (into.size() >= LEAVES_MAX) {
      return;
    }
    Optional<byte[]> value = value(node);
    value.ifPresent(into::add);
    if (value.isEmpty() || node.isObject()) {
      node.forEach(item -> collect(item, into));
    }
  }

  /** Returns the bytes that a JSON string, array or object encodes, or empty if it encodes none. */
  static Optional<byte[]> value(JsonNode node) {
    if (node.isString()) {
      String text = node.stringValue();
      Charset charset = JSON_TEXT.matcher(text).lookingAt() ? UTF_8 : ISO_8859_1;
      // A C string may include its terminating NUL.
      byte[] plain =
          (text.endsWith("\0") ? text.substring(0, text.indexOf('\0')) : text).getBytes(charset);
      return plain.length < SHORTEST
          ? Optional.empty()
          : Optional.of(SavedFile.decode(plain).orElse(plain));
    }
    return node.isArray()
        ? JsonLog.toBinary(node).or(() -> Optional.ofNullable(byteValues(node)))
        : SnpJson.report(node);
  }

  private static byte @Nullable [] byteValues(JsonNode list) {
    if (list.size() < SHORTEST) {
      return null;
    }
    byte[] values = new byte[list.size()];
    int at = 0;
    for (JsonNode item : list) {
      if (!item.isInt() || item.intValue() < -128 || item.intValue() > 255) {
        return null;
      }
      values[at++] = (byte) item.intValue();
    }
    return values;
  }
}
