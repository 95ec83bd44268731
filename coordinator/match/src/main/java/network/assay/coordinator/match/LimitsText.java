package network.assay.coordinator.match;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;

/** Explains why a job's needs are above the limits of the offers. */
final class LimitsText {
  private LimitsText() {}

  static String needs(Resources needs) {
    return Arrays.stream(Resource.values())
        .filter(resource -> resource != Resource.TRUST && needs.get(resource).orElse(0) > 0)
        .map(resource -> resource.describe(needs.get(resource).orElseThrow()))
        .collect(Collectors.joining(", "));
  }

  /**
   * Names each resource of which no offer has enough.
   *
   * @param largest the largest limit of each resource among the offers
   */
  static String shortfall(Resources needs, Resources largest) {
    List<Resource> lacking = needs.exceeding(largest);
    if (lacking.isEmpty()) {
      return "no single device offers all of " + needs(needs);
    }
    return lacking.stream()
        .map(resource -> shortfall(resource, needs, largest))
        .collect(Collectors.joining("; "));
  }

  private static String shortfall(Resource resource, Resources needs, Resources largest) {
    if (resource == Resource.TRUST) {
      return "the providers require " + AdmissionRules.USAGE_REQUIRED;
    }
    if (resource.isFeature()) {
      return "no provider offers " + resource.label();
    }
    return "the most %s on offer is %s, and the job asks for %s"
        .formatted(
            resource.label(),
            resource.format(largest.limit(resource)),
            resource.format(needs.get(resource).orElseThrow()));
  }
}
