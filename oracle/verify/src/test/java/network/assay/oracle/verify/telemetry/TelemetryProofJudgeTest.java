package network.assay.oracle.verify.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.contracts.protocol.challenge.ChallengeFacts;
import network.assay.contracts.protocol.telemetry.Readings;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;
import org.junit.jupiter.api.Test;

/** Challenge slots last one hour here, so a slot has its hour's number. */
class TelemetryProofJudgeTest implements ChallengeFacts {
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(31_337, key("contract").address());
  private static final Bytes32 CLASS = Keccak.hashUtf8("gpu/h100-80gb");
  private static final ClassProfile PROFILE =
      new ClassProfile(CLASS, 4_096, 100, 0, 10_000, 200, 1_000, 3_600);
  private static final List<Secp256k1.PrivateKey> ORACLES =
      IntStream.range(0, 4).mapToObj(i -> key("oracle " + i)).toList();
  private static final Address DEVICE = key("device").address();
  private static final long HOUR = 500_000;

  private final TelemetryProofJudge judge =
      new TelemetryProofJudge(Schedule.DEFAULT, DOMAIN, this, Optional.empty());
  private long epoch = 1;
  private boolean chainHasBlocks = true;
  private int blockReads;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  @Override
  public Committee committeeAt(long hour) {
    List<Address> keys = ORACLES.stream().map(Secp256k1.PrivateKey::address).toList();
    return new Committee(epoch, keys, keys.stream().map(_ -> Bytes32.ZERO).toList());
  }

  @Override
  public Optional<Bytes32> firstBlock(long fromS, long untilS) {
    blockReads++;
    return Optional.of(beacon(fromS / 3_600)).filter(_ -> chainHasBlocks);
  }

  private static Bytes32 beacon(long slot) {
    return Keccak.hashUtf8("block " + slot);
  }

  private static boolean isDrawn(Address device, long slot) {
    return ChallengeDraws.isDrawn(beacon(slot), slot, device);
  }

  private static byte[] proof(
      Address device, long slot, long workMs, List<Secp256k1.PrivateKey> signers) {
    var result =
        new ChallengeResult(
            1, slot, device, PROFILE.structHash(), Bytes32.ZERO, ChallengeResult.HOLDS, workMs);
    List<SignedResult> results =
        signers.stream().map(key -> new SignedResult(result, result.sign(DOMAIN, key))).toList();
    return new ConfirmationProof(PROFILE, results).encode();
  }

  private static byte[] proof(Address device, long slot) {
    return proof(device, slot, 10_000, ORACLES.subList(0, 3));
  }

  private boolean confirms(Address device, Bytes32 registeredClass, long hour, byte[] proof) {
    long slot = Schedule.DEFAULT.lastSlot(hour);
    var readings =
        new Readings(device, Bytes32.ZERO, slot, Bytes32.ZERO, Bytes32.ZERO, Bytes32.ZERO);
    return judge.confirms(new Device(device, Address.ZERO, registeredClass), readings, proof);
  }

  private boolean confirms(long hour, byte[] proof) {
    return confirms(DEVICE, CLASS, hour, proof);
  }

  @Test
  void aChallengeConfirmsEachHourUntilTheDeviceIsDrawnAgain() {
    long last =
        LongStream.iterate(HOUR, slot -> slot - 1)
            .filter(slot -> isDrawn(DEVICE, slot))
            .findFirst()
            .orElseThrow();
    for (long hour = HOUR; hour < HOUR + 40; hour++) {
      if (hour > last && isDrawn(DEVICE, hour)) {
        assertThat(confirms(hour, proof(DEVICE, last))).as("a missed challenge").isFalse();
        last = hour;
      }
      assertThat(confirms(hour, proof(DEVICE, last))).isTrue();
    }
  }

  @Test
  void aChallengeConfirmsNoEarlierHourAndAtMostSixteenLaterSlots() {
    chainHasBlocks = false;
    assertThat(confirms(HOUR - 1, proof(DEVICE, HOUR))).isFalse();
    assertThat(confirms(HOUR + 16, proof(DEVICE, HOUR))).isTrue();
    assertThat(confirms(HOUR + 17, proof(DEVICE, HOUR))).isFalse();
  }

  @Test
  void resultsCountOnlyForTheirDeviceClassAndCommittee() {
    byte[] proof = proof(DEVICE, HOUR);
    assertThat(confirms(HOUR, proof)).isTrue();
    assertThat(confirms(key("other").address(), CLASS, HOUR, proof)).isFalse();
    assertThat(confirms(DEVICE, Keccak.hashUtf8("gpu/b200"), HOUR, proof)).isFalse();
    epoch = 2;
    assertThat(confirms(HOUR, proof)).isFalse();
  }

  @Test
  void forgedOrSlowResultsConfirmNothingAndCauseNoBlockReads() {
    var first = ORACLES.getFirst();
    long slot = HOUR - 5;
    assertThat(
            List.of(
                proof(DEVICE, slot, 10_000, ORACLES.subList(0, 2)),
                proof(DEVICE, slot, 10_000, List.of(first, first, first)),
                proof(DEVICE, slot, 10_000, List.of(first, ORACLES.get(1), key("device"))),
                proof(DEVICE, slot, 20_000, ORACLES)))
        .noneMatch(proof -> confirms(HOUR, proof));
    assertThat(blockReads).isZero();
  }

  @Test
  void damagedBytesAreRefusedWithoutAnException() {
    byte[] proof = proof(DEVICE, HOUR);
    for (int at = 0; at < proof.length; at++) {
      byte[] flipped = proof.clone();
      flipped[at] ^= (byte) 0x80;
      assertThat(confirms(HOUR, flipped)).as("byte %d", at).isFalse();
      assertThat(confirms(HOUR, Arrays.copyOf(proof, at))).isFalse();
    }
  }

  /** The cheat has one GPU, so it answers one challenge in each slot. */
  @Test
  void oneGpuConfirmsAboutTwoOfManyKeys() {
    List<Address> keys = IntStream.range(0, 12).mapToObj(i -> key("key " + i).address()).toList();
    byte[][] proofs = new byte[keys.size()][0];
    int hours = 100;
    int confirmed = 0;
    for (long hour = HOUR; hour < HOUR + hours; hour++) {
      long slot = hour;
      IntStream.range(0, keys.size())
          .filter(i -> isDrawn(keys.get(i), slot))
          .findFirst()
          .ifPresent(i -> proofs[i] = proof(keys.get(i), slot));
      for (int i = 0; i < keys.size(); i++) {
        confirmed += confirms(keys.get(i), CLASS, hour, proofs[i]) ? 1 : 0;
      }
    }
    assertThat(confirmed).isBetween(hours, hours * 23 / 10);
  }
}
