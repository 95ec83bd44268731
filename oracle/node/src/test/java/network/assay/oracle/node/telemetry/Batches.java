package network.assay.oracle.node.telemetry;

import java.math.BigDecimal;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/** Makes a GPU's batches for tests. */
record Batches(Schedule schedule, Eip712Domain domain) {
  static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();

  static PrivateKey key(String name) {
    return PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  byte[] payload(long slot, int watts) {
    Series.Builder series = Series.builder(GPU);
    long startMs = schedule.slotStartS(slot) * 1_000;
    for (long ms = 0; ms < schedule.slotS() * 1_000; ms += schedule.periodMs(GPU)) {
      BigDecimal noise = BigDecimal.valueOf((startMs + ms) % 9_973, 3);
      series.put(startMs + ms, "DCGM_FI_DEV_POWER_USAGE", noise.add(BigDecimal.valueOf(watts)));
    }
    return Senml.write(GPU, series.build());
  }

  SignedBatch sign(PrivateKey device, long slot, Bytes32 beacon, byte[] payload) {
    return SignedBatch.sign(domain, device, GPU.fileHash(), slot, beacon, payload, Proofs.NONE);
  }

  SignedBatch of(PrivateKey device, long slot, Bytes32 beacon, int watts) {
    return sign(device, slot, beacon, payload(slot, watts));
  }
}
