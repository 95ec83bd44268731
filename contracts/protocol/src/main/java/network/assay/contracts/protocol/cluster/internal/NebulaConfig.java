package network.assay.contracts.protocol.cluster.internal;

import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The configuration files of stock Nebula, 1.6 or later. They are JSON, which is also YAML. */
public final class NebulaConfig {
  /** Nebula's default, which fits every usual path across the internet. */
  public static final int MTU = 1_300;

  /** Shorter than the time after which NAT routers forget an idle flow. */
  private static final int UPDATE_INTERVAL_S = 10;

  private NebulaConfig() {}

  /** The file changes with the relay's generation. */
  public static String ofNode(ClusterTerms terms, NodeKeys keys, RelayRoute route) {
    Set<String> revoked = new TreeSet<>(terms.revoked());
    revoked.addAll(route.revoked());
    ObjectNode config = common(terms.authority(), keys.certificate(), keys.key(), revoked, 0);
    String relay = ClusterTerms.RELAY_ADDRESS;
    config.putObject("static_host_map").putArray(relay).add(route.endpoint());
    ObjectNode lighthouse = config.putObject("lighthouse").put("interval", UPDATE_INTERVAL_S);
    lighthouse.putArray("hosts").add(relay);
    // A container's own address is the same on every host, so only the relay's view of it counts.
    lighthouse.putObject("local_allow_list").put("0.0.0.0/0", false).put("::/0", false);
    config.putObject("punchy").put("punch", true).put("respond", true);
    config.putObject("relay").putArray("relays").add(relay);
    config.putObject("tun").put("dev", ClusterTerms.INTERFACE).put("mtu", MTU);
    ObjectNode firewall = config.putObject("firewall");
    anyPort(firewall.putArray("outbound")).put("host", "any");
    anyPort(firewall.putArray("inbound")).put("group", ClusterTerms.GROUP);
    return "# relay generation " + route.generation() + "\n" + config.toPrettyString() + "\n";
  }

  /**
   * It has no interface and admits no packet. It only introduces nodes, and forwards ciphertext.
   */
  public static String ofRelay(ClusterTerms terms, String key, Set<String> revoked, int port) {
    ObjectNode config = common(terms.authority(), terms.relayCertificate(), key, revoked, port);
    config.putObject("lighthouse").put("am_lighthouse", true);
    config.putObject("relay").put("am_relay", true).put("use_relays", false);
    config.putObject("tun").put("disabled", true);
    return config.toPrettyString() + "\n";
  }

  private static ObjectNode common(
      String authority, String certificate, String key, Set<String> revoked, int port) {
    ObjectNode config = JsonMapper.shared().createObjectNode();
    ObjectNode pki =
        config
            .putObject("pki")
            .put("ca", Pem.CERTIFICATE.file(authority))
            .put("cert", Pem.CERTIFICATE.file(certificate))
            .put("key", Pem.PRIVATE_KEY.file(key));
    revoked.forEach(pki.putArray("blocklist")::add);
    config.putObject("listen").put("host", "0.0.0.0").put("port", port);
    config.putObject("logging").put("level", "error");
    return config;
  }

  private static ObjectNode anyPort(ArrayNode rules) {
    return rules.addObject().put("port", "any").put("proto", "any");
  }
}
