package network.assay.contracts.protocol.cluster.internal;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A rental's place in a cluster. The terms are variables of its signed specification, so only the
 * wallet can set them. See docs/design/protocol/clusters.md.
 *
 * @param rank from 0
 * @param authority the certificate that has signed those of the nodes and of the relay
 * @param revoked the fingerprints of the certificates of lost nodes
 */
public record ClusterTerms(
    int rank, int nodes, String authority, String relayCertificate, List<String> revoked) {
  public static final int NODES_MAX = 16;

  /** Each replacement of a node revokes one certificate. */
  public static final int REVOKED_MAX = 32;

  /** The network interface through which a node reaches the others. */
  public static final String INTERFACE = "nebula0";

  /** Nodes accept packets only from this group, which the relay's certificate lacks. */
  public static final String GROUP = "node";

  /** Every cluster has the same addresses, each in its own network. */
  public static final String RELAY_ADDRESS = "10.231.0.1";

  public static final String PREFIX_LENGTH = "/24";

  private static final Pattern CLUSTER_NAME = Pattern.compile("cluster-[0-9a-f]{8}");
  private static final int FIRST_HOST = 10;
  private static final String RANK_VARIABLE = "ASSAY_NODE";
  private static final String NODES_VARIABLE = "ASSAY_NODES";
  private static final String AUTHORITY_VARIABLE = "ASSAY_CLUSTER_CA";
  private static final String RELAY_VARIABLE = "ASSAY_CLUSTER_RELAY";
  private static final String REVOKED_VARIABLE = "ASSAY_CLUSTER_REVOKED";

  public ClusterTerms {
    revoked = List.copyOf(revoked);
    require(nodes >= 2 && nodes <= NODES_MAX, "2 to " + NODES_MAX + " nodes", nodes);
    require(rank >= 0 && rank < nodes, "a rank below the number of nodes", rank);
    Pem.requireBody(authority);
    Pem.requireBody(relayCertificate);
    requireFingerprints(revoked);
  }

  /** Reads a container's variables. */
  public static ClusterTerms of(Map<String, String> env) {
    String rank = env.getOrDefault(RANK_VARIABLE, "");
    require(rank.matches("[0-9]{1,2}"), "a rank in " + RANK_VARIABLE, "other text");
    String revoked = env.getOrDefault(REVOKED_VARIABLE, "");
    return new ClusterTerms(
        Integer.parseInt(rank),
        env.getOrDefault(NODES_VARIABLE, "").split(" ", -1).length,
        env.getOrDefault(AUTHORITY_VARIABLE, ""),
        env.getOrDefault(RELAY_VARIABLE, ""),
        revoked.isEmpty() ? List.of() : List.of(revoked.split(",", -1)));
  }

  public Map<String, String> toVariables() {
    return Map.of(
        RANK_VARIABLE, Integer.toString(rank),
        NODES_VARIABLE, String.join(" ", names()),
        AUTHORITY_VARIABLE, authority,
        RELAY_VARIABLE, relayCertificate,
        REVOKED_VARIABLE, String.join(",", revoked));
  }

  /** A cluster's certificate authority is named after it, unless another client created it. */
  public String clusterName() {
    Matcher name = CLUSTER_NAME.matcher(authorityAsText());
    return name.find()
        ? name.group()
        : "cluster-" + Keccak.hashUtf8(authority).hex().substring(2, 10);
  }

  private String authorityAsText() {
    try {
      return new String(Base64.getDecoder().decode(authority), StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException _) {
      return ""; // Only its alphabet was checked, and not its padding.
    }
  }

  /** The host names of all nodes, by rank. */
  public List<String> names() {
    return IntStream.range(0, nodes).mapToObj(ClusterTerms::name).toList();
  }

  public static String name(int rank) {
    return "node" + rank;
  }

  public static String address(int rank) {
    return "10.231.0." + (FIRST_HOST + rank);
  }

  /** The nodes' lines of {@code /etc/hosts}. */
  public String hosts() {
    return IntStream.range(0, nodes)
        .mapToObj(each -> address(each) + " " + name(each) + "\n")
        .collect(Collectors.joining());
  }

  static void requireFingerprints(List<String> fingerprints) {
    require(
        fingerprints.size() <= REVOKED_MAX
            && fingerprints.stream().allMatch(each -> each.matches("[0-9a-f]{64}")),
        "at most " + REVOKED_MAX + " fingerprints in hexadecimal",
        "other text");
  }

  static void require(boolean holds, String expected, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_CLUSTER", expected, got);
    }
  }
}
