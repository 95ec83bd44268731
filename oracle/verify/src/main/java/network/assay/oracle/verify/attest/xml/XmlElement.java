package network.assay.oracle.verify.attest.xml;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An element of a parsed XML document. Its children are elements and text in document order.
 * Comments are dropped, because no supported signature covers them.
 */
public final class XmlElement {

  /**
   * An attribute other than a namespace declaration.
   *
   * @param uri the namespace of a prefixed name, or empty for a name without a prefix
   */
  public record Attribute(String prefix, String local, String uri, String value) {
    String qualified() {
      return prefix.isEmpty() ? local : prefix + ":" + local;
    }
  }

  private final @Nullable XmlElement parent;
  private final String prefix;
  private final String local;
  private final SortedMap<String, String> declared;
  private final List<Attribute> attributes = new ArrayList<>();
  private final List<Object> children = new ArrayList<>();

  XmlElement(
      @Nullable XmlElement parent,
      String prefix,
      String local,
      SortedMap<String, String> declared) {
    this.parent = parent;
    this.prefix = prefix;
    this.local = local;
    this.declared = declared;
  }

  void add(Attribute attribute) {
    attributes.add(attribute);
  }

  void add(XmlElement child) {
    children.add(child);
  }

  void add(String text) {
    children.add(text);
  }

  /**
   * Returns the namespace URI of a prefix. If the prefix is not declared, returns null, or "" for
   * the empty prefix.
   */
  @Nullable String resolve(String wanted) {
    for (XmlElement at = this; at != null; at = at.parent) {
      String uri = at.declared.get(wanted);
      if (uri != null) {
        return uri;
      }
    }
    return wanted.isEmpty() ? "" : null;
  }

  /** Returns the namespaces that this element itself declares, by prefix. */
  Map<String, String> declared() {
    return declared;
  }

  /** Returns all namespaces in scope, by prefix. The default namespace has the empty prefix. */
  SortedMap<String, String> inScope() {
    SortedMap<String, String> scope = parent == null ? new TreeMap<>() : parent.inScope();
    scope.putAll(declared);
    return scope;
  }

  String qualified() {
    return prefix.isEmpty() ? local : prefix + ":" + local;
  }

  String prefix() {
    return prefix;
  }

  @Nullable XmlElement parent() {
    return parent;
  }

  /** Returns the element's name without its namespace prefix. */
  public String local() {
    return local;
  }

  /** Returns the element's namespace URI, or "" if it has none. */
  public String uri() {
    String uri = resolve(prefix);
    return uri == null ? "" : uri;
  }

  public boolean is(String uri, String name) {
    return local.equals(name) && uri().equals(uri);
  }

  /** Returns the attributes, excluding namespace declarations. */
  public List<Attribute> attributes() {
    return Collections.unmodifiableList(attributes);
  }

  /** Returns an attribute's value. Pass an empty {@code uri} for a name without a prefix. */
  public Optional<String> attribute(String uri, String name) {
    for (Attribute attribute : attributes) {
      if (attribute.local().equals(name) && attribute.uri().equals(uri)) {
        return Optional.of(attribute.value());
      }
    }
    return Optional.empty();
  }

  public List<XmlElement> elements() {
    List<XmlElement> found = new ArrayList<>();
    for (Object child : children) {
      if (child instanceof XmlElement element) {
        found.add(element);
      }
    }
    return found;
  }

  public List<XmlElement> elements(String uri, String name) {
    List<XmlElement> found = new ArrayList<>();
    for (Object child : children) {
      if (child instanceof XmlElement element && element.is(uri, name)) {
        found.add(element);
      }
    }
    return found;
  }

  /** Returns this element's own text, without that of its descendants. */
  public String text() {
    StringBuilder text = new StringBuilder();
    for (Object child : children) {
      if (child instanceof String part) {
        text.append(part);
      }
    }
    return text.toString();
  }

  List<Object> children() {
    return children;
  }
}
