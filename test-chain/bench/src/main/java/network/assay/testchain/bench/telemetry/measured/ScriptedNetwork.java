package network.assay.testchain.bench.telemetry.measured;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScorer;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.oracle.node.measure.MeasuredChain;

/** A chain on which every key is a staked device of one class, and its own provider. */
record ScriptedNetwork(DeviceClass deviceClass, Schedule schedule, Optional<SponsoredFile> file)
    implements MeasuredChain {
  static final DeviceClass BANDWIDTH = DeviceClasses.builtIn("measured-bandwidth").orElseThrow();
  static final DeviceClass STORAGE = DeviceClasses.builtIn("measured-storage").orElseThrow();
  static final Eip712Domain DOMAIN = Eip712Domain.assay(1, key("reports").address());

  ScriptedNetwork(DeviceClass deviceClass) {
    this(deviceClass, Schedule.DEFAULT, Optional.empty());
  }

  static KeySigner key(String name) {
    return KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8("measured " + name).toArray()));
  }

  static Address oracle(int index) {
    return key("oracle " + index).address();
  }

  @Override
  public Eip712Domain domain() {
    return DOMAIN;
  }

  @Override
  public long nowS() {
    return 0;
  }

  @Override
  public Admitted admit(Address device) {
    return new Admitted(device, device, deviceClass);
  }

  @Override
  public Optional<SponsoredFile> file(long id) {
    return file.filter(each -> each.id() == id);
  }

  /**
   * What all devices together earn under a manifest of these lists, with the oracles' own scoring.
   */
  long points(List<List<Measurement>> lists) {
    var scorer = new HourScorer(schedule, hour(), List.of(deviceClass), List.of(), ProofJudge.NONE);
    scorer.addMeasurements(
        lists, device -> Optional.of(new Device(device, device, deviceClass.id())));
    HourScores scores = scorer.finish();
    long points = 0;
    for (MeasuredScore score : scores.measured()) {
      long weight = score.weight() + score.fileWeights().stream().mapToLong(Long::longValue).sum();
      points +=
          weight
              * scores
                  .device(score.median().device())
                  .filter(DeviceScore::eligible)
                  .map(DeviceScore::quality)
                  .orElse(0);
    }
    return points;
  }
}
