package network.assay.oracle.node.telemetry;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.service.telemetry.BatchReceipt;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.read.ReadProblem;
import network.assay.oracle.node.telemetry.TelemetryStore.Checked;
import network.assay.oracle.node.telemetry.TelemetryStore.Outcome;
import network.assay.oracle.report.telemetry.BatchExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and stores batches from devices and from peers. The cheap checks come first, and only a
 * registered device's payload is parsed.
 */
public final class Intake implements BatchExchange.Sink, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Intake.class);

  private final TelemetryChain chain;
  private final Schedule schedule;
  private final TelemetryStore store;
  private final GroupCommit commits;
  private final Metrics metrics;

  public Intake(TelemetryChain chain, TelemetryStore store, Metrics metrics) {
    this.chain = chain;
    this.schedule = chain.schedule();
    this.store = store;
    this.commits = new GroupCommit(store);
    this.metrics = metrics;
  }

  /**
   * Returns once the batch is on disk.
   *
   * @throws ReadProblem if it is refused
   */
  public BatchReceipt accept(byte[] envelope) {
    try {
      Beacon next = chain.beacon();
      Checked batch = check(envelope);
      return new BatchReceipt(batch.id().digest(), status(commits.write(batch), batch.id()), next);
    } catch (ReadProblem refusal) {
      metrics.count("telemetry_batches_refused");
      throw refusal;
    }
  }

  private BatchReceipt.Status status(Outcome outcome, BatchId id) {
    return switch (outcome) {
      case STORED -> {
        metrics.count("telemetry_batches_accepted");
        yield BatchReceipt.Status.ACCEPTED;
      }
      case DUPLICATE -> BatchReceipt.Status.DUPLICATE;
      case LATE -> throw late(id.slot());
      case SLOT_FULL ->
          throw new ReadProblem(
              409,
              "SLOT_FULL",
              "Device %s already sent two different batches for slot %d. Run only one sender."
                  .formatted(id.device(), id.slot()));
      case OVER_CAPACITY ->
          throw new ReadProblem(
              503, "BUSY", "Slot " + id.slot() + " has as many batches as a list can hold.");
    };
  }

  private Checked check(byte[] envelope) {
    try {
      SignedBatch batch = SignedBatch.decode(envelope);
      requireOpen(batch.slot());
      long hour = schedule.hourOf(batch.slot());
      DeviceClass deviceClass = deviceClass(hour, batch.readings().classFileHash());
      if (!batch.signedByDevice(chain.domain())) {
        throw new ReadProblem(
            403,
            "WRONG_SIGNATURE",
            "Device " + batch.device() + " did not sign this batch for this network.");
      }
      chain.requireAdmitted(batch.device(), deviceClass, hour);
      requireFreshBeacon(batch);
      var _ = Senml.parse(batch.payload(), deviceClass, schedule, batch.slot());
      return new Checked(
          new BatchId(batch.device(), batch.slot(), batch.digest(chain.domain())), envelope);
    } catch (ProtocolException e) {
      throw new ReadProblem(400, "MALFORMED", String.valueOf(e.getMessage()));
    }
  }

  private void requireOpen(long slot) {
    long nowS = chain.nowS();
    if (slot > schedule.slotAt(nowS)) {
      throw new ReadProblem(
          422,
          "FUTURE_SLOT",
          "Slot %d has not begun: the chain is in slot %d. Check the device's clock."
              .formatted(slot, schedule.slotAt(nowS)));
    }
    if (slot < store.firstOpenSlot(nowS)) {
      throw late(slot);
    }
  }

  private ReadProblem late(long slot) {
    return new ReadProblem(
        422,
        "LATE",
        "Slot %d closed at chain time %d, and it is now %d. Old readings cannot be sent later."
            .formatted(slot, schedule.deadlineS(slot), chain.nowS()));
  }

  private DeviceClass deviceClass(long hour, Bytes32 fileHash) {
    return chain
        .deviceClass(hour, fileHash)
        .orElseThrow(() ->
            new ReadProblem(
                422,
                "UNKNOWN_CLASS",
                "No class file with the hash %s is in force in hour %d. Use the published one."
                    .formatted(fileHash, hour)));
  }

  /** The age is measured at the slot's deadline, so a copy is judged like the original. */
  private void requireFreshBeacon(SignedBatch batch) {
    Bytes32 beacon = batch.readings().beacon();
    long oldestS = schedule.deadlineS(batch.slot()) - schedule.beaconAgeMaxS();
    if (chain.blockTimeS(beacon, batch.device()).orElse(Long.MIN_VALUE) < oldestS) {
      throw new ReadProblem(
          422,
          "STALE_BEACON",
          "The beacon %s is not the hash of a block since chain time %d. Fetch a new one."
              .formatted(beacon, oldestS));
    }
  }

  @Override
  public List<BatchId> lacking(List<BatchId> ids) {
    return store.lacking(ids);
  }

  @Override
  public int offer(List<byte[]> batches) {
    List<Checked> checked = new ArrayList<>();
    for (byte[] envelope : batches) {
      try {
        checked.add(check(envelope));
      } catch (ReadProblem refusal) {
        LOG.debug("A peer's batch was refused: {}", refusal.getMessage());
      }
    }
    store.accept(checked).stream()
        .filter(Outcome.STORED::equals)
        .forEach(_ -> metrics.count("telemetry_batches_copied"));
    return checked.size();
  }

  @Override
  public void close() {
    commits.close();
  }
}
