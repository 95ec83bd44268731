package network.assay.oracle.node.telemetry;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.SponsoredFiles;
import network.assay.contracts.service.stats.RegisteredDevice;
import network.assay.oracle.node.measure.MeasuredChain;
import network.assay.oracle.node.read.ReadProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the questions of the measurements from caches of the chain. */
final class DeployedMeasures implements MeasuredChain {
  private static final Logger LOG = LoggerFactory.getLogger(DeployedMeasures.class);
  private static final int REFRESHES_PER_SLOT = 5;

  private final DeployedChain chain;
  private final SponsoredFiles files;
  private long refreshedS;
  private boolean hasRead;

  DeployedMeasures(DeployedChain chain, SponsoredFiles files) {
    this.chain = chain;
    this.files = files;
  }

  @Override
  public Schedule schedule() {
    return chain.schedule();
  }

  @Override
  public Eip712Domain domain() {
    return chain.domain();
  }

  @Override
  public long nowS() {
    return chain.nowS();
  }

  /**
   * Older oracles cannot read measurements, so none are taken until governance publishes a class.
   */
  @Override
  public Admitted admit(Address address) {
    long hour = hour();
    List<DeviceClass> classes = chain.classes(hour);
    if (classes.stream().noneMatch(DeviceClass::isMeasured)) {
      throw new ReadProblem(
          422, "UNKNOWN_CLASS", "This network has published no class with measured fields.");
    }
    RegisteredDevice device = chain.registered(address, hour);
    DeviceClass own =
        Stream.concat(
                classes.stream().filter(DeviceClass::isMeasured),
                classes.stream().filter(DeviceClass::compute))
            .filter(each -> each.admits(device.deviceClass()))
            .findFirst()
            .orElseThrow(() ->
                new ReadProblem(403, "WRONG_CLASS", "The device's class has no measured fields."));
    chain.requireAdmitted(address, own, hour);
    return new Admitted(address, device.provider(), own);
  }

  @Override
  public Optional<SponsoredFile> file(long id) {
    refresh();
    return files.find(id).filter(file -> file.isKeptAt(nowS()));
  }

  /** Before the first read, a failure ends the round: every file would otherwise count as lost. */
  private synchronized void refresh() {
    long nowS = nowS();
    if (hasRead && nowS - refreshedS <= schedule().slotS() / REFRESHES_PER_SLOT) {
      return;
    }
    refreshedS = nowS;
    try {
      files.refresh();
      hasRead = true;
    } catch (RpcException e) {
      if (!hasRead) {
        throw e;
      }
      LOG.debug("New sponsored files cannot be read now: {}", e.getMessage());
    }
  }
}
