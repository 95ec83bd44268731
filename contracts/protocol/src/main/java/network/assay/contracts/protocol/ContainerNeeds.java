package network.assay.contracts.protocol;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The capabilities that a container job requires of a device. An offer lists the hash of every
 * combination that its device supports, alongside the ids of its ready models.
 *
 * @param sealed the device decrypts inputs that are encrypted to its key
 * @param egress the device lets containers connect to the hosts that their jobs list
 * @param serve the device forwards outside connections to the ports that containers serve
 * @param extended the device understands every {@link ContainerFeature}
 * @param attested the hardware that the device must attest when it runs the container
 */
public record ContainerNeeds(
    boolean sealed, boolean egress, boolean serve, boolean extended, Attested attested) {

  /** The hardware that attestation covers. Each level includes those before it. */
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

  public ContainerNeeds(boolean sealed, boolean egress, boolean serve, boolean extended) {
    this(sealed, egress, serve, extended, Attested.NONE);
  }

  /** Creates requirements without attestation or any {@link ContainerFeature}. */
  public ContainerNeeds(boolean sealed, boolean egress, boolean serve) {
    this(sealed, egress, serve, false);
  }

  /**
   * Returns the capabilities that the job requires. {@code sealed} is always false, because an
   * encrypted input already binds the job to the device that has the key.
   */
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

  public ContainerNeeds ofSealed() {
    return new ContainerNeeds(true, egress, serve, extended, attested);
  }

  /** Returns the hash of these requirements, which an offer lists among its model ids. */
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

  /**
   * Returns every combination of requirements that a device with these capabilities can satisfy,
   * simplest first.
   */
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
    // Attestation is a ContainerFeature, so it is added only to combinations with extended = true.
    List<ContainerNeeds> withFeatures = met.stream().filter(ContainerNeeds::extended).toList();
    EnumSet.range(Attested.NONE, attested).stream()
        .skip(1)
        .forEach(level -> withFeatures.forEach(needs -> met.add(needs.with(level))));
    return met;
  }

  private static List<Boolean> values(boolean most) {
    return most ? List.of(false, true) : List.of(false);
  }

  /** Describes a container capability hash in words, or returns empty for any other hash. */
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
