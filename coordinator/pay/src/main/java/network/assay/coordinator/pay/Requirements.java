package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One payment option: x402 version 2's {@code PaymentRequirements}.
 *
 * @param network a CAIP-2 chain id, such as {@code eip155:1}
 * @param amount in the asset's base units
 * @param payTo the recipient
 * @param extra additional, scheme-specific fields
 */
public record Requirements(
    String scheme,
    String network,
    BigInteger amount,
    Address asset,
    Address payTo,
    long maxTimeoutSeconds,
    SortedMap<String, String> extra) {
  /** The key in {@code extra} whose value specifies when a payment is settled. */
  public static final String FLOW = "paymentFlow";

  /** The value of {@link #FLOW} for a payment that is settled before the request is served. */
  public static final String UPFRONT = "upfront";

  private static final int EXTRA_MAX = 16;
  private static final int TEXT_CHARS_MAX = 2_048;
  private static final long TIMEOUT_S_MAX = 1L << 32;

  public Requirements {
    extra = Collections.unmodifiableSortedMap(new TreeMap<>(extra));
  }

  /** Returns the CAIP-2 id of an EVM chain. */
  public static String network(long chainId) {
    return "eip155:" + chainId;
  }

  /** Returns a required scheme-specific field, and throws if it is missing. */
  public String extra(String name) {
    String value = extra.get(name);
    if (value == null) {
      throw new ProtocolException("INVALID_PAYMENT", "accepted.extra." + name, "none");
    }
    return value;
  }

  /**
   * Compares other requirements with these, and returns the first mismatch as an x402 error. The
   * timeout and {@link #extra} are ignored.
   */
  public Optional<Fault> fault(Requirements got) {
    if (!scheme.equals(got.scheme)) {
      return Optional.of(
          new Fault("unsupported_scheme", "expected " + scheme + ", got " + got.scheme));
    }
    if (!network.equals(got.network)) {
      return Optional.of(
          new Fault("invalid_network", "expected " + network + ", got " + got.network));
    }
    boolean same = amount.equals(got.amount) && asset.equals(got.asset) && payTo.equals(got.payTo);
    return same
        ? Optional.empty()
        : Optional.of(
            new Fault(
                "invalid_payment_requirements",
                "expected %s of %s to %s, got %s of %s to %s"
                    .formatted(amount, asset, payTo, got.amount, got.asset, got.payTo)));
  }

  void write(ObjectNode out) {
    out.put("scheme", scheme);
    out.put("network", network);
    out.put("amount", amount.toString());
    out.put("asset", asset.hex());
    out.put("payTo", payTo.hex());
    out.put("maxTimeoutSeconds", maxTimeoutSeconds);
    ObjectNode more = out.putObject("extra");
    extra.forEach(more::put);
  }

  /** Parses the requirements that a client sends back. Throws INVALID_PAYMENT if malformed. */
  public static Requirements read(JsonNode in) {
    SortedMap<String, String> extra = new TreeMap<>();
    JsonNode more = in.path("extra");
    if (more.size() > EXTRA_MAX) {
      throw new ProtocolException(
          "INVALID_PAYMENT", "at most " + EXTRA_MAX + " members of extra", more.size());
    }
    for (Map.Entry<String, JsonNode> each : more.properties()) {
      extra.put(each.getKey(), Members.text(more, each.getKey(), TEXT_CHARS_MAX));
    }
    JsonNode timeout = in.path("maxTimeoutSeconds");
    if (!timeout.canConvertToLong() || timeout.asLong() < 0 || timeout.asLong() > TIMEOUT_S_MAX) {
      throw new ProtocolException("INVALID_PAYMENT", "maxTimeoutSeconds as a number", timeout);
    }
    return new Requirements(
        Members.text(in, "scheme", 64),
        Members.text(in, "network", 64),
        Members.number(in, "amount", 256),
        Members.address(in, "asset"),
        Members.address(in, "payTo"),
        timeout.asLong(),
        extra);
  }
}
