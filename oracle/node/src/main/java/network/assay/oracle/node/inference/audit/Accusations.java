package network.assay.oracle.node.inference.audit;

import com.google.protobuf.ByteString;
import java.util.List;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;

/**
 * Rebuilds accusations from their parsed fields. An accusation that one oracle accepts and another
 * refuses would make the second look silent when the first passes it on. Pure.
 */
final class Accusations {
  private Accusations() {}

  /** Refuses a message with any malformed field, and drops what no field defines. */
  static Accusation checked(Eip712Domain domain, Accusation received) {
    InferenceWindow window = InferenceWindow.fromWords(received.getWindow().toByteArray());
    Claim claim = Claim.parse(domain, received.getEntry());
    Accusation.Builder checked =
        Accusation.newBuilder()
            .setWindow(ByteString.copyFrom(window.words()))
            .setIndex(received.getIndex())
            .addAllPath(checkedHashes(received.getPathList()))
            .setEntry(claim.entry())
            .addAllSeedHashes(checkedHashes(received.getSeedHashesList()))
            .addAllVotes(received.getVotesList().stream().map(Accusations::checkedVote).toList());
    if (!received.getSeed().isEmpty()) {
      checked.setSeed(Wire.bytes(Wire.bytes32(received.getSeed())));
    }
    if (received.hasOpening()) {
      checked.setOpening(Opening.bind(claim, received.getOpening()).message());
    }
    return checked.build();
  }

  private static List<ByteString> checkedHashes(List<ByteString> hashes) {
    return Messages.bytes(Messages.hashes(hashes));
  }

  private static SignedStruct checkedVote(SignedStruct vote) {
    SignedWords signed = Wire.words(vote);
    return Wire.struct(AuditFailure.fromWords(signed.words()), signed.signature());
  }
}
