package network.assay.contracts.service.stats;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.Address;

/** The events that a {@link JobLedger} has read, and the arithmetic on them. It does no I/O. */
final class LedgerEvents {
  private record DeviceChange(long block, AssayEvent event) {}

  /** Blocks first..last, both included, and the chain time that they stand for. */
  record Range(long firstBlock, long lastBlock, long fromS, long toS) {}

  private final Map<Long, JobHistory> jobs = new LinkedHashMap<>();
  private final List<DeviceChange> deviceChanges = new ArrayList<>();

  void add(long block, AssayEvent event, String tx) {
    switch (event) {
      case AssayEvent.AboutJob job ->
          jobs.computeIfAbsent(job.jobId(), JobHistory::new).add(block, event, tx);
      case AssayEvent.DeviceRegistered _, AssayEvent.DeviceDeactivated _ ->
          deviceChanges.add(new DeviceChange(block, event));
      default -> {}
    }
  }

  void dropAbove(long block) {
    jobs.values().forEach(job -> job.dropAbove(block));
    jobs.values().removeIf(JobHistory::isEmpty);
    deviceChanges.removeIf(change -> change.block() > block);
  }

  Map<Address, RegisteredDevice> devices(long block) {
    Map<Address, RegisteredDevice> devices = new LinkedHashMap<>();
    for (DeviceChange change : deviceChanges) {
      if (change.block() > block) {
        break;
      }
      if (change.event() instanceof AssayEvent.DeviceRegistered e) {
        devices.put(
            e.device(), new RegisteredDevice(e.device(), e.provider(), e.deviceClass(), true));
      } else if (change.event() instanceof AssayEvent.DeviceDeactivated e) {
        devices.computeIfPresent(
            e.device(),
            (device, was) ->
                new RegisteredDevice(device, was.provider(), was.deviceClass(), false));
      }
    }
    return devices;
  }

  /** Adds the jobs to these tallies, which may have inference already. */
  Map<Address, DeviceSales> sales(
      Range range, LongUnaryOperator timeOf, Map<Address, SalesTally> tallies) {
    for (JobHistory history : overlapping(range)) {
      JobTally job = history.tally(range.lastBlock(), timeOf);
      if (job.device != null) {
        tallies
            .computeIfAbsent(job.device, _ -> new SalesTally(range.fromS(), range.toS()))
            .add(job, history.runUntilS(range.lastBlock()));
      }
    }
    Map<Address, DeviceSales> sales = new HashMap<>();
    tallies.forEach((device, tally) -> sales.put(device, tally.sales()));
    sales.values().removeIf(DeviceSales.NONE::equals);
    return sales;
  }

  List<JobTally> endedJobs(Range range, LongUnaryOperator timeOf) {
    return overlapping(range).stream()
        .map(history -> history.tally(range.lastBlock(), timeOf))
        .filter(
            job -> job.endedS != null && job.endedS >= range.fromS() && job.endedS < range.toS())
        .toList();
  }

  private List<JobHistory> overlapping(Range range) {
    return jobs.values().stream()
        .filter(job -> job.mayOverlap(range.firstBlock(), range.lastBlock()))
        .toList();
  }

  List<FinalFee> finalFees(Range range, JobHistory.FeeTerms terms, LongUnaryOperator timeOf) {
    List<FinalFee> fees = new ArrayList<>();
    for (JobHistory job : jobs.values()) {
      fees.addAll(job.fees(range.firstBlock(), range.lastBlock(), terms, timeOf));
    }

    return fees.stream()
        .filter(fee -> fee.fee().signum() > 0)
        .filter(fee -> fee.finalS() >= range.fromS() && fee.finalS() < range.toS())
        .toList();
  }
}
