package network.assay.contracts.protocol.internal;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.support.PrintableText;

/**
 * How lists and pages name an order to its consumer.
 *
 * @param name of its rental, service or cluster, or the start of a job's order hash
 * @param runs its image or model, or else its workload; safe to print
 */
public record PurchaseLabel(String name, Kind kind, String runs) {
  /** "0x" and 8 digits. */
  private static final int HASH_CHARS = 10;

  /** "sha256:" and 12 digits, as Docker shows them. */
  private static final int DIGEST_CHARS = 19;

  /** What an order is, or is part of. */
  public enum Kind {
    JOB,
    RENTAL,
    SERVICE,
    CLUSTER
  }

  /** An order whose specification is deleted or unreadable is a job that runs nothing known. */
  public static PurchaseLabel of(Bytes32 order, byte[] spec) {
    try {
      return of(order, JobSpec.parse(spec));
    } catch (ProtocolException _) {
      return job(order, "");
    }
  }

  public static PurchaseLabel of(Bytes32 order, JobSpec spec) {
    Optional<ContainerJob> container = spec.container();
    if (container.isPresent()) {
      return ofContainer(order, container.get());
    }
    String model = ModelNames.of(spec.model()).orElse(brief(spec.model()));
    return job(order, spec.kind().hasModels() ? model : spec.workload());
  }

  private static PurchaseLabel ofContainer(Bytes32 order, ContainerJob container) {
    String image =
        container.imageName().isEmpty()
            ? container.image().substring(0, DIGEST_CHARS)
            : PrintableText.of(container.imageName(), "?");
    if (!container.has(ContainerFeature.RENTAL)) {
      return job(order, image);
    }
    if (container.has(ContainerFeature.HTTP_SERVICE)) {
      return new PurchaseLabel(ServiceTerms.of(container.env()).name(), Kind.SERVICE, image);
    }
    return container.has(ContainerFeature.CLUSTER)
        ? new PurchaseLabel(ClusterTerms.of(container.env()).clusterName(), Kind.CLUSTER, image)
        : new PurchaseLabel(machineName(order.hex()), Kind.RENTAL, image);
  }

  /** The name of one rented machine, also within a service or cluster. */
  public static String machineName(String orderHash) {
    return "assay-" + orderHash.substring(2, HASH_CHARS);
  }

  private static PurchaseLabel job(Bytes32 order, String runs) {
    return new PurchaseLabel(brief(order), Kind.JOB, runs);
  }

  private static String brief(Bytes32 hash) {
    return hash.hex().substring(0, HASH_CHARS);
  }
}
