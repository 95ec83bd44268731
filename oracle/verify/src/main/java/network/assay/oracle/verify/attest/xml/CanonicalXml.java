package network.assay.oracle.verify.attest.xml;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.oracle.verify.attest.AttestException;
import org.jspecify.annotations.Nullable;

/**
 * Writes canonical XML without comments, in the inclusive form (versions 1.0 and 1.1) or the
 * exclusive form. An element is refused if an ancestor has an "xml:" attribute. Versions 1.0 and
 * 1.1 differ only in that case, so one implementation serves both.
 */
public final class CanonicalXml {

  /** Selects which namespace declarations are written. */
  public enum Method {
    /** Every namespace in scope. */
    INCLUSIVE,
    /** Only namespaces that the element and its attributes use. */
    EXCLUSIVE
  }

  private static final Comparator<XmlElement.Attribute> ORDER =
      Comparator.comparing(XmlElement.Attribute::uri).thenComparing(XmlElement.Attribute::local);

  private final Method method;
  private final @Nullable XmlElement leftOut;
  private final StringBuilder out = new StringBuilder();

  private CanonicalXml(Method method, @Nullable XmlElement leftOut) {
    this.method = method;
    this.leftOut = leftOut;
  }

  /**
   * Returns the canonical bytes of an element and its descendants.
   *
   * @param leftOut a descendant that is not written (the enveloped signature), or null
   */
  public static byte[] of(XmlElement apex, Method method, @Nullable XmlElement leftOut) {
    for (XmlElement at = apex.parent(); at != null; at = at.parent()) {
      if (at.attributes().stream().anyMatch(attribute -> attribute.prefix().equals("xml"))) {
        throw new AttestException(
            "UNSUPPORTED_XML", "xml: attributes above what is signed", "none there");
      }
    }
    CanonicalXml canonical = new CanonicalXml(method, leftOut);
    canonical.write(apex, Map.of());
    return canonical.out.toString().getBytes(UTF_8);
  }

  /** Writes an element recursively. The parser's depth limit bounds the recursion. */
  private void write(XmlElement element, Map<String, String> written) {
    SortedMap<String, String> now = new TreeMap<>(written);
    out.append('<').append(element.qualified());
    namespaces(element, written, now);
    List<XmlElement.Attribute> sorted = new ArrayList<>(element.attributes());
    sorted.sort(ORDER);
    for (XmlElement.Attribute attribute : sorted) {
      out.append(' ').append(attribute.qualified()).append("=\"");
      attributeText(attribute.value());
      out.append('"');
    }
    out.append('>');
    for (Object child : element.children()) {
      if (child instanceof String text) {
        text(text);
      } else if (child instanceof XmlElement below && below != leftOut) {
        write(below, now);
      }
    }
    out.append("</").append(element.qualified()).append('>');
  }

  private void namespaces(
      XmlElement element, Map<String, String> written, SortedMap<String, String> now) {
    SortedMap<String, String> wanted =
        method == Method.INCLUSIVE ? inclusive(element, written) : used(element);
    wanted.forEach((prefix, uri) -> {
      String before = written.getOrDefault(prefix, prefix.isEmpty() ? "" : null);
      if (uri.equals(before)) {
        return;
      }
      out.append(prefix.isEmpty() ? " xmlns=\"" : " xmlns:" + prefix + "=\"");
      attributeText(uri);
      out.append('"');
      now.put(prefix, uri);
    });
  }

  /**
   * Returns the namespace declarations to write in the inclusive form. These are all namespaces in
   * scope if none has been written yet, and otherwise the element's own declarations.
   */
  private static SortedMap<String, String> inclusive(
      XmlElement element, Map<String, String> written) {
    return written.isEmpty() ? element.inScope() : new TreeMap<>(element.declared());
  }

  private static SortedMap<String, String> used(XmlElement element) {
    SortedMap<String, String> used = new TreeMap<>();
    used.put(element.prefix(), element.uri());
    for (XmlElement.Attribute attribute : element.attributes()) {
      if (!attribute.prefix().isEmpty() && !attribute.prefix().equals("xml")) {
        used.put(attribute.prefix(), attribute.uri());
      }
    }
    return used;
  }

  private void text(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '&' -> out.append("&amp;");
        case '<' -> out.append("&lt;");
        case '>' -> out.append("&gt;");
        case '\r' -> out.append("&#xD;");
        default -> out.append(c);
      }
    }
  }

  private void attributeText(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '&' -> out.append("&amp;");
        case '<' -> out.append("&lt;");
        case '"' -> out.append("&quot;");
        case '\t' -> out.append("&#x9;");
        case '\n' -> out.append("&#xA;");
        case '\r' -> out.append("&#xD;");
        default -> out.append(c);
      }
    }
  }
}
