package network.assay.coordinator.client.spec.internal;

import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ServiceOptions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a Compose file or an Akash SDL has beside its main container.
 *
 * @param setup its images are not pinned yet
 * @param localPaths the paths beside the file that are mounted, by the name of their mount
 * @param online whether its services expect outgoing traffic
 * @param sealed whether its setup or its files may hold secrets
 * @param memoryLimited whether the file limits the memory of every service
 */
public record ServiceGroup(
    ContainerSetup setup,
    Map<String, String> localPaths,
    boolean online,
    boolean sealed,
    boolean memoryLimited) {
  public static final ServiceGroup NONE =
      new ServiceGroup(ContainerSetup.NONE, Map.of(), false, false, true);

  public static ServiceGroup of(JsonNode json) {
    return JsonMapper.shared().treeToValue(json, ServiceGroup.class);
  }

  /** A copy of the options with another command and restart policy. */
  public static ServiceOptions changed(
      ServiceOptions given, List<String> argv, ServiceOptions.Restart restart) {
    return new ServiceOptions(
        argv,
        given.env(),
        given.user(),
        given.tmpfs(),
        given.shmBytes(),
        given.ulimits(),
        given.readOnly(),
        given.hosts(),
        given.dependsOn(),
        given.health(),
        restart,
        given.restartsMax());
  }

  public JsonNode toJson() {
    return JsonMapper.shared().valueToTree(this);
  }
}
