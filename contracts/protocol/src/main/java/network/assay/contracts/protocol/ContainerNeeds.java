package network.assay.contracts.protocol;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a device must be able to do for a container, beside running it. An offer names the hash of
 * every combination that its device can do where it names the models that it has ready.
 *
 * @param sealed opens inputs that are sealed to its key
 * @param egress lets containers reach the hosts that their jobs list
 * @param serve leads a port outside to what containers serve
 * @param extended reads every {@link ContainerFeature}
 * @param attested the hardware that its quotes of containers cover
 */
public record ContainerNeeds(
    boolean sealed, boolean egress, boolean serve, boolean extended, Attested attested) {

  /** Each level includes those before it. */
  public enum Attested {
    NONE("", ""),
    CPU("/attested", "attestation"),
    GPU("/attested-gpu", "attested GPUs");

    private final String path;
    private final String text;

    Attested(String path, String text) {
      this.path = path;
      this.text = text;
    }
  }

  /** Without attestation. */
  public ContainerNeeds(boolean sealed, boolean egress, boolean serve, boolean extended) {
    this(sealed, egress, serve, extended, Attested.NONE);
  }

  /** Without any {@link ContainerFeature}. */
  public ContainerNeeds(boolean sealed, boolean egress, boolean serve) {
    this(sealed, egress, serve, false);
  }

  /** What a job needs; whose key its input is sealed to names the device by itself. */
  public static ContainerNeeds of(ContainerJob job) {
    ContainerNeeds plain =
        new ContainerNeeds(
            false, !job.egress().isEmpty(), !job.serve().isEmpty(), !job.features().isEmpty());
    return job.has(ContainerFeature.ATTESTED)
        ? plain.with(job.gpus() > 0 ? Attested.GPU : Attested.CPU)
        : plain;
  }

  public ContainerNeeds with(Attested level) {
    return new ContainerNeeds(sealed, egress, serve, extended, level);
  }

  /** The same of a device that can open sealed inputs. */
  public ContainerNeeds ofSealed() {
    return new ContainerNeeds(true, egress, serve, extended, attested);
  }

  /** Stands in an offer, and in a request, where others name a model. */
  public Bytes32 capability() {
    return Keccak.hashUtf8(
        "assay/workload/container"
            + (sealed ? "/sealed" : "")
            + (egress ? "/egress" : "")
            + (serve ? "/serve" : "")
            + (extended ? "/extended" : "")
            + attested.path
            + "/v1");
  }

  /** Everything that a device of such abilities can do, the simplest first. */
  public List<ContainerNeeds> met() {
    List<ContainerNeeds> met = new ArrayList<>();
    for (boolean withSeal : values(sealed)) {
      for (boolean withEgress : values(egress)) {
        for (boolean withServe : values(serve)) {
          for (boolean withFeatures : values(extended)) {
            met.add(new ContainerNeeds(withSeal, withEgress, withServe, withFeatures));
          }
        }
      }
    }
    // An attested job has a feature, so it always needs the extended format.
    List<ContainerNeeds> withFeatures = met.stream().filter(ContainerNeeds::extended).toList();
    EnumSet.range(Attested.NONE, attested).stream()
        .skip(1)
        .forEach(level -> withFeatures.forEach(needs -> met.add(needs.with(level))));
    return met;
  }

  private static List<Boolean> values(boolean most) {
    return most ? List.of(false, true) : List.of(false);
  }

  /** The meaning of a hash that is a container's and no model's. */
  public static Optional<String> meaning(Bytes32 capability) {
    return new ContainerNeeds(true, true, true, true, Attested.GPU)
        .met().stream()
            .filter(needs -> needs.capability().equals(capability))
            .map(ContainerNeeds::toText)
            .findFirst();
  }

  private String toText() {
    List<String> parts =
        Stream.of(
                sealed ? "sealed inputs" : "",
                egress ? "network.egress" : "",
                serve ? "network.serve" : "",
                extended && attested == Attested.NONE ? "features of a newer agent" : "",
                attested.text)
            .filter(part -> !part.isEmpty())
            .toList();
    return parts.isEmpty() ? "containers" : "containers with " + String.join(" and ", parts);
  }
}
