package network.assay.agent.app;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.runtime.image.PullRules;
import network.assay.contracts.protocol.image.ImageReference;
import network.assay.oracle.models.hub.Connections;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The section {@code registries}; see {@link PullRules}. */
public record RegistrySettings(
    Optional<String> mirror,
    @DefaultValue("false") boolean publicOnly,
    @DefaultValue List<String> allowed) {
  public static final RegistrySettings ANY =
      new RegistrySettings(Optional.empty(), false, List.of());

  public RegistrySettings {
    if (!Stream.concat(mirror.stream(), allowed.stream())
        .allMatch(host -> ImageReference.isName(host + "/image"))) {
      throw new IllegalArgumentException(
          "Name each registry as HOST[:PORT], in lower case and without https://.");
    }
  }

  public PullRules rules(Map<String, String> environment) {
    return new PullRules(new Connections(environment)::open, mirror, publicOnly, allowed);
  }
}
