package network.assay.oracle.node.inference;

import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.Finding;

/** The content of a response. It matches the hashes in the claim's request and response. */
record Opening(Claim claim, ResponseOpening message) {
  /** Binds content from the network to a claim. A mismatch is the sender's fault alone. */
  static Opening bind(Claim claim, ResponseOpening content) {
    if ((long) content.getOutput().size() + content.getTranscript().size() > Answer.BYTES_MAX) {
      throw Refusal.invalid(
          "TOO_LONG", "Output and transcript exceed " + Answer.BYTES_MAX + " bytes.");
    }
    Payload payload = Payload.parse(content.getPayload().toByteArray());
    InferenceResponse response = claim.response();
    if (!payload.hash().equals(claim.request().payloadHash())
        || !payload.commit(content.getOutput().toByteArray()).equals(response.outputHash())
        || !payload
            .commit(content.getTranscript().toByteArray())
            .equals(response.transcriptHash())) {
      throw Refusal.invalid(
          "WRONG_OPENING", "The opening of " + claim.id() + " does not match the signed hashes.");
    }
    return new Opening(
        claim,
        ResponseOpening.newBuilder()
            .setEntry(claim.entry())
            .setPayload(content.getPayload())
            .setOutput(content.getOutput())
            .setTranscript(content.getTranscript())
            .build());
  }

  SignedAnswer signed() {
    return new SignedAnswer(
        claim.session(),
        claim.request(),
        claim.response(),
        Payload.parse(message.getPayload().toByteArray()),
        message.getOutput().toByteArray(),
        message.getTranscript().toByteArray());
  }

  /** The exact checks. */
  Finding check(RequestCodec codec) {
    return signed().check(codec::check);
  }
}
