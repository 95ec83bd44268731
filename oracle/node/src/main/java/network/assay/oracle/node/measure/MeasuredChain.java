package network.assay.oracle.node.measure;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.oracle.node.read.ReadProblem;

/** What measuring needs to know of the chain. */
public interface MeasuredChain {
  /**
   * A device that may be measured.
   *
   * @param deviceClass a class with measured fields, or the compute class of a provider's agent
   */
  record Admitted(Address device, Address provider, DeviceClass deviceClass) {
    boolean hasTransfers() {
      return deviceClass.compute()
          || deviceClass.measuredFields().stream().anyMatch(field -> field.quantity().isRate());
    }

    boolean isPaidFor(SponsoredFile file) {
      return deviceClass.measures(MeasuredField.Quantity.FILES)
          && file.pays(provider, deviceClass.name());
    }
  }

  Schedule schedule();

  Eip712Domain domain();

  /** The timestamp of the newest block, from memory. */
  long nowS();

  default long hour() {
    return schedule().hourAt(nowS());
  }

  /** Throws a {@link ReadProblem} unless the device is registered, active and staked. */
  Admitted admit(Address device);

  /** The file of a sponsorship that is running. */
  Optional<SponsoredFile> file(long id);
}
