package network.assay.oracle.verify.telemetry;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;

/**
 * The oracles' results of one GPU challenge, as a batch of readings carries them: {@code profile
 * (256 bytes) ‖ u64 epoch ‖ u64 slot ‖ commitHash ‖ u8 n ‖ n × (u8 code ‖ u32 workMs ‖ signature)}.
 */
public record ConfirmationProof(ClassProfile profile, List<SignedResult> results) {
  private static final int PROFILE_BYTES = 8 * Bytes32.SIZE;

  public ConfirmationProof {
    results = List.copyOf(results);
    if (results.isEmpty() || results.size() > Committee.SIZE_MAX) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "1 to " + Committee.SIZE_MAX + " results", results.size());
    }
    if (profile.slotS() == 0) {
      throw new ProtocolException("OUT_OF_RANGE", "a challenge slot of at least 1 s", 0);
    }
  }

  /** The number of the challenge slot, whose length is the profile's. */
  public long slot() {
    return results.getFirst().result().slot();
  }

  public boolean startedBefore(long timeS) {
    return slot() >= 0 && slot() <= (timeS - 1) / profile.slotS();
  }

  public byte[] encode() {
    ChallengeResult first = results.getFirst().result();
    Bytes out = Bytes.start().raw(profile.words()).u64(first.epoch()).u64(first.slot());
    out.raw(first.commitHash()).u8(results.size());
    for (SignedResult signed : results) {
      out.u8(signed.result().code()).u32(signed.result().workMs());
      out.raw(signed.signature().toArray());
    }
    return out.toArray();
  }

  /**
   * Reads the bytes as results about this device. Another device's signatures then fail.
   *
   * @throws ProtocolException if the bytes are malformed
   */
  public static ConfirmationProof decode(Address device, byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    ClassProfile profile = ClassProfile.fromWords(in.raw(PROFILE_BYTES));
    Bytes32 profileHash = profile.structHash();
    long epoch = in.u64();
    long slot = in.u64();
    Bytes32 commit = in.bytes32();
    List<SignedResult> results = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      var result = new ChallengeResult(epoch, slot, device, profileHash, commit, in.u8(), in.u32());
      results.add(new SignedResult(result, Signature.of(in.raw(Signature.SIZE))));
    }
    in.end();
    return new ConfirmationProof(profile, results);
  }
}
