package network.assay.contracts.protocol.cluster.internal;

/** The PEM files of Nebula. A key or certificate travels as its body: one line of Base64. */
public enum Pem {
  CERTIFICATE("NEBULA CERTIFICATE"),
  PRIVATE_KEY("NEBULA X25519 PRIVATE KEY"),
  PUBLIC_KEY("NEBULA X25519 PUBLIC KEY");

  static final int BODY_CHARS_MAX = 1_024;

  private final String label;

  Pem(String label) {
    this.label = label;
  }

  /** The file with this body. */
  public String file(String body) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(label, body);
  }

  /** The body of a file of this kind. */
  public String body(String file) {
    String body =
        file.replace("-----BEGIN " + label + "-----", "")
            .replace("-----END " + label + "-----", "")
            .replaceAll("\\s", "");
    requireBody(body);
    return body;
  }

  /** The error does not quote the text, which may be a key. */
  public static void requireBody(String text) {
    ClusterTerms.require(
        text.length() <= BODY_CHARS_MAX && text.matches("[A-Za-z0-9+/=]+"),
        "a Nebula certificate or key of version 1, in Base64",
        "other text");
  }
}
