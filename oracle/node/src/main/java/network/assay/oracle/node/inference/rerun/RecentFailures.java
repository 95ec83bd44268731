package network.assay.oracle.node.inference.rerun;

import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.wire.FailedAudit;
import network.assay.oracle.node.evidence.Wire;

/** Why each device's latest responses failed their re-run. A restart forgets them. Thread-safe. */
public final class RecentFailures {
  public static final int PER_DEVICE_MAX = 32;
  private static final int DEVICES_MAX = 4_096;

  private final Map<Address, Map<Bytes32, String>> byDevice = BoundedMap.lru(DEVICES_MAX);

  synchronized void add(Address device, Bytes32 request, String reason) {
    byDevice.computeIfAbsent(device, _ -> BoundedMap.fifo(PER_DEVICE_MAX)).put(request, reason);
  }

  public synchronized List<FailedAudit> of(Address device) {
    return byDevice.getOrDefault(device, Map.of()).entrySet().stream()
        .map(each ->
            FailedAudit.newBuilder()
                .setRequest(Wire.bytes(each.getKey()))
                .setReason(each.getValue())
                .build())
        .toList();
  }
}
