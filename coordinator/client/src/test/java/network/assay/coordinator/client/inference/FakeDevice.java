package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.Countersignature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.oracle.verify.attest.Family;
import tools.jackson.databind.node.ObjectNode;

/** A device behind the {@link FakeCoordinator}, which answers honestly or with one fault. */
final class FakeDevice {
  enum Fault {
    NONE,
    FORGED_SIGNATURE,
    OTHER_OUTPUT,
    OTHER_REQUEST,
    INFLATED_AMOUNT,
    ABOVE_MAXIMUM,
    UNASKED_AUDIT_FEE,
    OTHER_DELTAS,
    OTHER_ENCLAVE,
    WRONG_TRANSCRIPT,
    NO_RESULT,
    BUSY,
    BUSY_BUT_CHARGES,
    SILENT,
    SHORT_CONTEXT,
    UNAVAILABLE
  }

  static final List<String> PIECES = List.of("Paris ", "\n\n", "est là 🙂");
  static final String TEXT = String.join("", PIECES);
  static final Bytes32 SEAL_SECRET = Keccak.hashUtf8("seal");

  final Secp256k1.PrivateKey key;
  volatile long price;
  volatile int slots = 4;
  volatile long outputTokens = FakeCoordinator.USAGE.outputTokens();

  /** Above 0 while its model sleeps. */
  volatile int wakeS;

  volatile Runnable onWake = () -> wakeS = 0;
  volatile Fault fault = Fault.NONE;
  volatile boolean inTee;
  volatile Surcharge surcharge = Surcharge.NONE;
  volatile String enclaveKey = "enclave";
  volatile String kind = "echo";
  volatile List<String> pieces = PIECES;
  volatile byte[] output = TEXT.getBytes(UTF_8);
  volatile String tier = "";
  volatile String modelName = FakeCoordinator.NAME;
  volatile Bytes32 model = FakeCoordinator.MODEL;

  FakeDevice(String name, long price) {
    this.key = FakeCoordinator.key(name);
    this.price = price;
  }

  ObjectNode offer() {
    Enclave enclave = enclave(FakeCoordinator.key(enclaveKey));
    Bytes32 attestation = inTee ? enclave.digest(FakeCoordinator.DOMAIN) : Bytes32.ZERO;
    var offer = new InferenceOffer(key.address(), model, price, price, slots, attestation, 9_000);
    ObjectNode json =
        MarketApi.JSON
            .createObjectNode()
            .put("offer", Hex.encode(offer.words()))
            .put("signature", offer.sign(FakeCoordinator.DOMAIN, key).hex())
            .put("name", modelName)
            .put("kind", kind)
            .put("precision", "Q8_0")
            .put("contextTokens", fault == Fault.SHORT_CONTEXT ? 20 : 100);
    if (wakeS > 0) {
      json.put("wakeS", wakeS);
    }
    if (!tier.isEmpty()) {
      json.put("tier", tier).put("rules", 9);
    }
    if (!surcharge.isNone()) {
      json.put("surchargePercent", surcharge.percent()).put("rules", Surcharge.RULES_VERSION);
    }
    return inTee
        ? json.put("enclave", Hex.encode(enclave.words())).put("evidence", evidence())
        : json;
  }

  static byte[] evidence() {
    return Bytes.start()
        .u40(FakeCoordinator.START.getEpochSecond())
        .u8(1)
        .u8(Family.TDX.code())
        .u32(1)
        .u8(7)
        .u8(0)
        .u8(0)
        .toArray();
  }

  private Enclave enclave(Secp256k1.PrivateKey signer) {
    Bytes32 sealKey = ResultSealing.publicKey(SEAL_SECRET);
    return new Enclave(key.address(), FakeCoordinator.MODEL, signer.address(), sealKey);
  }

  byte[] transcript() {
    return fault == Fault.WRONG_TRANSCRIPT ? new byte[1] : EchoWorkload.TRANSCRIPT;
  }

  InferenceReceipt answer(
      InferenceSession session, SignedMessage<InferenceRequest> request, Payload payload) {
    Eip712Domain domain = FakeCoordinator.DOMAIN;
    InferenceResponse response = response(session, request.message(), payload);
    var signer = fault == Fault.FORGED_SIGNATURE ? FakeCoordinator.key("forger") : key;
    var inside = FakeCoordinator.key(fault == Fault.OTHER_ENCLAVE ? "host" : enclaveKey);
    return InferenceReceipt.delivered(
        domain,
        session,
        request,
        new SignedMessage<>(response, response.sign(domain, signer)),
        Optional.of(new Countersignature(enclave(inside), response.sign(domain, inside)))
            .filter(_ -> inTee));
  }

  private InferenceResponse response(
      InferenceSession session, InferenceRequest request, Payload payload) {
    long input = FakeCoordinator.USAGE.inputTokens();
    long output = fault == Fault.ABOVE_MAXIMUM ? 100_000 : outputTokens;
    BigInteger amount = session.prices().amount(input, output);
    boolean withFee = request.auditRequested() || fault == Fault.UNASKED_AUDIT_FEE;
    return new InferenceResponse(
        fault == Fault.OTHER_REQUEST ? Bytes32.ZERO : request.digest(FakeCoordinator.DOMAIN),
        request.session(),
        payload.commit(fault == Fault.OTHER_OUTPUT ? "London".getBytes(UTF_8) : this.output),
        payload.commit(transcript()),
        input,
        output,
        fault == Fault.INFLATED_AMOUNT ? amount.add(BigInteger.ONE) : amount,
        withFee ? amount.multiply(BigInteger.TWO) : request.auditFee(2, surcharge, amount, amount));
  }
}
