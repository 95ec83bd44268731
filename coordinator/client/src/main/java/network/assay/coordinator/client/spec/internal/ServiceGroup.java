package network.assay.coordinator.client.spec.internal;

import java.util.Map;
import network.assay.contracts.protocol.internal.ContainerSetup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a Compose file or an Akash SDL has beside its main container.
 *
 * @param setup its images are not pinned yet
 * @param localPaths the paths beside the file that are mounted, by the name of their mount
 * @param online whether its services expect outgoing traffic
 */
public record ServiceGroup(ContainerSetup setup, Map<String, String> localPaths, boolean online) {
  public static final ServiceGroup NONE = new ServiceGroup(ContainerSetup.NONE, Map.of(), false);

  public static ServiceGroup of(JsonNode json) {
    return JsonMapper.shared().treeToValue(json, ServiceGroup.class);
  }

  public JsonNode toJson() {
    return JsonMapper.shared().valueToTree(this);
  }
}
