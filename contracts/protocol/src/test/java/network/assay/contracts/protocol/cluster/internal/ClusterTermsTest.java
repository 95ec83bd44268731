package network.assay.contracts.protocol.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.internal.ContainerSetup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ClusterTermsTest {
  private static final String LOST = "ab".repeat(32);
  private static final ClusterTerms TERMS = new ClusterTerms(1, 3, "Q0E=", "UkU=", List.of(LOST));

  @Test
  void travelAsVariables() {
    assertThat(ClusterTerms.of(TERMS.toVariables())).isEqualTo(TERMS);
    assertThat(TERMS.toVariables()).containsEntry("ASSAY_NODES", "node0 node1 node2");
    assertThat(TERMS.hosts())
        .isEqualTo("10.231.0.10 node0\n10.231.0.11 node1\n10.231.0.12 node2\n");
  }

  @ParameterizedTest
  @CsvSource({
    "ASSAY_NODE, 3",
    "ASSAY_NODE, -1",
    "ASSAY_NODES, node0",
    "ASSAY_NODES, a b c d e f g h i j k l m n o p q",
    "ASSAY_CLUSTER_CA, /etc/nebula/ca.crt",
    "ASSAY_CLUSTER_RELAY, ''",
    "ASSAY_CLUSTER_REVOKED, 'ab,cd'"
  })
  void refuseOtherValues(String name, String value) {
    Map<String, String> env = new HashMap<>(TERMS.toVariables());
    env.put(name, value);

    assertThatThrownBy(() -> ClusterTerms.of(env)).isInstanceOf(ProtocolException.class);
  }

  @Test
  void aNodeAdmitsOnlyNodesAndBlocksAllThatAreRevoked() {
    String later = "cd".repeat(32);
    String file =
        NebulaConfig.ofNode(
            TERMS, NodeKeys.placeholder(), new RelayRoute("11.0.0.2:8500", 7, List.of(later)));
    JsonNode config = JsonMapper.shared().readTree(file.substring(file.indexOf('{')));

    assertThat(config.at("/firewall/inbound").toString())
        .isEqualTo("[{\"port\":\"any\",\"proto\":\"any\",\"group\":\"node\"}]");
    assertThat(config.at("/pki/blocklist").valueStream().map(JsonNode::asString))
        .containsExactly(LOST, later);
  }

  @Test
  void aWorkersSetupLacksTheKeyOfTheVolume() {
    var setup = new ContainerSetup("assay", List.of(), List.of(), List.of(), LOST, 60);
    byte[] bytes = setup.ofNode(NodeKeys.placeholder(), false).toBytes();
    var files = new TreeMap<>(Map.of(ContainerSetup.PATH, bytes));
    ContainerSetup read = ContainerSetup.of(new FilePackage.Input(files, new TreeMap<>()));

    assertThat(read.node()).contains(NodeKeys.placeholder());
    assertThat(read.volumeKey()).isEmpty();
    // An earlier agent refuses a setup with an unknown field.
    assertThat(new String(setup.toBytes(), UTF_8)).doesNotContain("node");
  }
}
