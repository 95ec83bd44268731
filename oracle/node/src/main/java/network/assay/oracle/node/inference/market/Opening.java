package network.assay.oracle.node.inference.market;

import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.verify.Finding;

/** The content of a response. It matches the hashes in the claim's request and response. */
public record Opening(Claim claim, ResponseOpening message) {
  /** Binds content from the network to a claim. A mismatch is the sender's fault alone. */
  public static Opening bind(Claim claim, ResponseOpening content) {
    claim.require(
        ResponseIntake.checkSize(content.getOutput().size(), content.getTranscript().size()));
    Opening opening =
        new Opening(
            claim,
            ResponseOpening.newBuilder()
                .setEntry(claim.entry())
                .setPayload(content.getPayload())
                .setOutput(content.getOutput())
                .setTranscript(content.getTranscript())
                .build());
    claim.require(ResponseIntake.checkHashes(opening.signed()));
    return opening;
  }

  public SignedAnswer signed() {
    return new SignedAnswer(
        claim.session(),
        claim.request(),
        claim.response(),
        Payload.parse(message.getPayload().toByteArray()),
        message.getOutput().toByteArray(),
        message.getTranscript().toByteArray());
  }

  /** The exact checks. */
  public Finding check(RequestCodec codec) {
    return signed().check(codec::check);
  }
}
