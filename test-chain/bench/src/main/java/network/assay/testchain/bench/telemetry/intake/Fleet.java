package network.assay.testchain.bench.telemetry.intake;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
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
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.oracle.node.telemetry.TelemetryChain;

/** Devices with one GPU each, and a chain in memory that admits them all. */
final class Fleet implements TelemetryChain {
  private static final Schedule SCHEDULE = Schedule.DEFAULT;
  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final Bytes32 BEACON = Keccak.hashUtf8("block");
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, Address.ZERO);

  /** Intake keeps nothing of a parsed payload, so repeated ones cost the same as new ones. */
  private static final int PAYLOADS = 32;

  private final List<PrivateKey> keys;
  private final Random random = new Random(1);
  private volatile long nowS = 1_800_000_000;

  Fleet(int devices) {
    this.keys =
        IntStream.range(0, devices)
            .mapToObj(i -> PrivateKey.of(Keccak.hashUtf8("device " + i).toArray()))
            .toList();
  }

  /** Lets one slot pass, and returns every device's batch for it. */
  List<byte[]> nextSlot() {
    long slot = SCHEDULE.slotAt(nowS);
    nowS = SCHEDULE.slotEndS(slot);
    List<byte[]> payloads = IntStream.range(0, PAYLOADS).mapToObj(_ -> payload(slot)).toList();
    return keys.stream()
        .map(key -> {
          byte[] payload = payloads.get(random.nextInt(PAYLOADS));
          return SignedBatch.sign(DOMAIN, key, GPU.fileHash(), slot, BEACON, payload, Proofs.NONE)
              .encode();
        })
        .toList();
  }

  /** Thirty samples of five fields. */
  private byte[] payload(long slot) {
    Series.Builder series = Series.builder(GPU);
    long endMs = SCHEDULE.slotEndS(slot) * 1_000;
    for (long ms = SCHEDULE.slotStartS(slot) * 1_000; ms < endMs; ms += SCHEDULE.periodMs(GPU)) {
      series.put(ms, "DCGM_FI_DEV_POWER_USAGE", BigDecimal.valueOf(random.nextInt(700_000), 3));
      series.put(ms, "DCGM_FI_DEV_GPU_UTIL", BigDecimal.valueOf(random.nextInt(1_000), 1));
      series.put(ms, "DCGM_FI_DEV_GPU_TEMP", BigDecimal.valueOf(random.nextInt(300, 900), 1));
      series.put(ms, "DCGM_FI_DEV_FB_USED", BigDecimal.valueOf(random.nextInt(80_000)));
      series.put(ms, "DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", BigDecimal.valueOf(ms / 4));
    }
    return Senml.write(GPU, series.build());
  }

  @Override
  public Schedule schedule() {
    return SCHEDULE;
  }

  @Override
  public Eip712Domain domain() {
    return DOMAIN;
  }

  @Override
  public long nowS() {
    return nowS;
  }

  @Override
  public Beacon beacon() {
    return new Beacon(1, BEACON, nowS, SCHEDULE.slotAt(nowS), SCHEDULE.slotS(), SCHEDULE.hourS());
  }

  @Override
  public OptionalLong blockTimeS(Bytes32 hash, Address device) {
    return OptionalLong.of(nowS);
  }

  @Override
  public Optional<DeviceClass> deviceClass(long hour, Bytes32 fileHash) {
    return Optional.of(GPU);
  }

  @Override
  public void requireAdmitted(Address device, DeviceClass deviceClass, long hour) {}
}
