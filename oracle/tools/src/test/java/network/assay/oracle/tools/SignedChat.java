package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.oracle.inference.chat.ChatFormat;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.databind.node.ObjectNode;

/** A chat that a device has signed, and the response that a coordinator makes of it. */
record SignedChat(ObjectNode request, ChatOutput output) {
  static final Address MARKET = key("market").address();
  static final Eip712Domain DOMAIN = Eip712Domain.assay(1, MARKET);
  private static final BigInteger BUDGET = BigInteger.valueOf(100);
  private static final InferenceSession SESSION =
      new InferenceSession(
          key("consumer").address(),
          key("signer").address(),
          key("device").address(),
          Bytes32.ZERO,
          1_000_000,
          2_000_000,
          BUDGET,
          1,
          9,
          0);

  static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("assay vector key " + name).toArray());
  }

  /** The fields are added to the request, and use single quotes. */
  static SignedChat of(String fields, ChatOutput output) {
    String body = "{'model':'m','messages':[{'role':'user','content':'Où?'}]" + fields + "}";
    return new SignedChat((ObjectNode) PaidResponse.json(body.replace('\'', '"')), output);
  }

  SignedChat streamed() {
    return new SignedChat(request.deepCopy().put("stream", true), output);
  }

  InferenceReceipt receipt() {
    return receipt(10 - output.cachedTokens(), "device");
  }

  InferenceReceipt sealedReceipt() {
    InferenceReceipt receipt =
        receipt(10, "device", InferenceRules.FULL.flags() | InferenceRequest.SEALED, 0);
    Secp256k1.PrivateKey signer = key("enclave");
    var enclave = new Enclave(SESSION.device(), SESSION.model(), signer.address(), Bytes32.ZERO);
    var signed =
        new InferenceReceipt.Countersignature(
            enclave, receipt.response().message().sign(DOMAIN, signer));
    return InferenceReceipt.delivered(
            DOMAIN, SESSION, receipt.request(), receipt.response(), Optional.of(signed))
        .withContent(receipt.content().orElseThrow());
  }

  InferenceReceipt receipt(long amount, String device) {
    return receipt(amount, device, InferenceRules.FULL.flags(), 0);
  }

  /** A receipt for 10 base units and an audit fee, although no audit was requested. */
  InferenceReceipt surcharged(int rulesVersion, long fee) {
    return receipt(10, "device", new InferenceRules(rulesVersion, InferenceTier.FULL).flags(), fee);
  }

  private InferenceReceipt receipt(long amount, String device, int flags, long auditFee) {
    var payload = new Payload(Keccak.hashUtf8("salt"), request.toString().getBytes(UTF_8));
    var turn =
        Optional.of(new ConversationTurn(0, Bytes32.ZERO, 0, BigInteger.ZERO))
            .filter(_ -> output.cachedTokens() > 0);
    var asked =
        new InferenceRequest(SESSION.digest(DOMAIN), payload.hash(), BUDGET, flags, 1, turn);
    var answered =
        new InferenceResponse(
            asked.digest(DOMAIN),
            asked.session(),
            payload.commit(output.encode()),
            Bytes32.ZERO,
            4,
            3,
            BigInteger.valueOf(amount),
            BigInteger.valueOf(auditFee));
    return InferenceReceipt.delivered(
            DOMAIN,
            SESSION,
            new SignedMessage<>(asked, asked.sign(DOMAIN, key("signer"))),
            new SignedMessage<>(answered, answered.sign(DOMAIN, key(device))),
            Optional.empty())
        .withContent(new InferenceReceipt.Content(payload, output.encode()));
  }

  InferenceReceipt auditedBy(String oracle, int outcome) {
    var result = new AuditResult(receipt().id(), Bytes32.ZERO, outcome);
    var state =
        outcome == AuditResult.PASSED
            ? InferenceReceipt.AuditState.PASSED
            : InferenceReceipt.AuditState.INCONCLUSIVE;
    return receipt()
        .withAudit(
            new InferenceReceipt.Audit(
                state, List.of(new SignedMessage<>(result, result.sign(DOMAIN, key(oracle))))));
  }

  /** The whole response, or the chunks of its stream. */
  List<ObjectNode> parts() {
    byte[] body = request.toString().getBytes(UTF_8);
    var header = new ResponseFormat.Header("1", "m", 1);
    ChatFormat format =
        output.message().isPresent()
            ? new ChatFormat(CheckpointRequest.parse(body, false, request.objectNode()), header)
            : new ChatFormat(ChatRequest.parse(body), header);
    List<ObjectNode> parts = new ArrayList<>();
    if (format.streams()) {
      String start =
          output.message().isPresent()
              ? "\n"
              : output.text().substring(0, output.text().length() / 2);
      format.delta(start).ifPresent(parts::add);
      parts.addAll(format.finish(output.encode(), new Usage(4, 3)));
    } else {
      parts.add(format.whole(output.encode(), new Usage(4, 3)));
    }
    parts.getLast().putObject("assay").set("signed", receipt().toTree());
    return parts;
  }

  String response() {
    return request.has("stream")
        ? parts().stream()
            .map(chunk -> "data: " + chunk + "\n\n")
            .collect(Collectors.joining("", ": keep-alive\n\n", "data: [DONE]\n\n"))
        : parts().getFirst().toString();
  }
}
