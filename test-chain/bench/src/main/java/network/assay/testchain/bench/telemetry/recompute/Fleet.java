package network.assay.testchain.bench.telemetry.recompute;

import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.COMMITTEE;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;
import network.assay.oracle.verify.telemetry.ConfirmationProof;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.telemetry.recompute.ScriptedChain.Rig;

/**
 * Simulated devices: five confirmed GPUs, one GPU that only signs, one whose readings are frozen,
 * and a weather station.
 */
final class Fleet {
  static final int CONFIRMED = 5;

  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final DeviceClass WEATHER = DeviceClasses.builtIn("weather").orElseThrow();
  private static final Bytes32 ANY = Keccak.hashUtf8("any");

  private final List<Rig> gpus;
  private final Rig station;
  private final SplittableRandom random;
  private final Eip712Domain committeeDomain;
  private final Eip712Domain domain;
  private final Schedule schedule;

  Fleet(ScriptedChain chain, ReportCalls reports, SplittableRandom random) {
    this.gpus =
        IntStream.range(0, CONFIRMED + 2)
            .mapToObj(i -> chain.register("gpu " + i, "gpu/x"))
            .toList();
    this.station = chain.register("station", WEATHER.name());
    this.random = random;
    this.committeeDomain = chain.contracts().deployment().committeeDomain();
    this.domain = reports.domain();
    this.schedule = reports.schedule();
  }

  /** The confirmed ones first, and the frozen one last. */
  List<Rig> gpus() {
    return gpus;
  }

  /** A provider who earns from this source. */
  Address earner(Distributor.Source source) {
    return (source == Distributor.Source.FEES ? gpus.getFirst() : station).owner().address();
  }

  List<SignedBatch> batches(long hour) {
    List<SignedBatch> batches = new ArrayList<>();
    for (long slot = schedule.firstSlot(hour); slot <= schedule.lastSlot(hour); slot++) {
      for (Rig gpu : gpus) {
        boolean frozen = gpu.equals(gpus.getLast());
        boolean proves = slot == schedule.lastSlot(hour) && gpus.indexOf(gpu) != CONFIRMED;
        Series power = series(GPU, "DCGM_FI_DEV_POWER_USAGE", slot, 250_000, frozen ? 1 : 40_000);
        batches.add(sign(gpu, GPU, slot, power, proves ? confirmation(gpu, hour) : Proofs.NONE));
      }
      Series cold = series(WEATHER, "temperature", slot, -4_000, 900);
      batches.add(sign(station, WEATHER, slot, cold, Proofs.NONE));
    }
    return batches;
  }

  private Series series(DeviceClass of, String field, long slot, int baseMilli, int noiseMilli) {
    Series.Builder series = Series.builder(of);
    long endMs = schedule.slotEndS(slot) * 1_000;
    for (long ms = schedule.slotStartS(slot) * 1_000; ms < endMs; ms += schedule.periodMs(of)) {
      series.put(ms, field, BigDecimal.valueOf(baseMilli + random.nextLong(noiseMilli), 3));
    }
    return series.build();
  }

  private SignedBatch sign(Rig rig, DeviceClass of, long slot, Series series, Proofs proofs) {
    return SignedBatch.sign(
        domain, rig.device(), of.fileHash(), slot, ANY, Senml.write(of, series), proofs);
  }

  /** The results of a challenge whose slot is the whole hour. */
  private Proofs confirmation(Rig gpu, long hour) {
    var profile =
        new ClassProfile(gpu.deviceClass(), 4_096, 1, 0, 1_000, 50, 500, schedule.hourS());
    var result =
        new ChallengeResult(
            COMMITTEE.epoch(),
            hour,
            gpu.address(),
            profile.structHash(),
            ANY,
            ChallengeResult.HOLDS,
            profile.workMs());
    List<SignedResult> results =
        IntStream.range(0, COMMITTEE.quorum())
            .mapToObj(i -> new SignedResult(result, result.sign(committeeDomain, Keys.oracle(i))))
            .toList();
    return new Proofs(new ConfirmationProof(profile, results).encode(), List.of(), new byte[0]);
  }
}
