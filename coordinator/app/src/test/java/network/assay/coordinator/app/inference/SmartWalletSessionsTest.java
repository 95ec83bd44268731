package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.inference.InferenceRig.Reply;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.coordinator.pay.X402;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A wallet's signature passes through the routes and the database to the chain unchanged. */
@Tag("integration")
class SmartWalletSessionsTest extends RigTest {
  private static final String SIGNATURE = "0x" + "5a".repeat(700);

  private FakeDevice device;
  private Address wallet;

  @BeforeEach
  void connect() {
    device = rig.device(false);
    wallet = rig.newKey().address();
    rig.market.steps.clear();
    rig.market.signatures =
        new PayerSignatures() {
          @Override
          public Optional<String> fault(Address account, Bytes32 digest, AccountSignature given) {
            return Optional.of("The wallet rejects it.")
                .filter(_ -> !given.hex().equals(SIGNATURE));
          }

          @Override
          public boolean needsDeployment(Address account, AccountSignature signature) {
            return true;
          }

          @Override
          public void deploy(Address account, AccountSignature signature) {
            rig.market.steps.add("deploy");
          }

          @Override
          public boolean hasKey(Address account, AccountSignature signature) {
            return false;
          }
        };
  }

  private Reply open(Address signer, String signature) {
    long untilS = rig.market.nowS() + 3_000;
    InferenceSession terms =
        new InferenceSession(
            wallet,
            signer,
            device.key.address(),
            EchoWorkload.MODEL.id(),
            FakeDevice.PRICES.input(),
            FakeDevice.PRICES.output(),
            BigInteger.valueOf(1_000),
            PaymentMethods.EIP3009,
            untilS,
            1);
    return rig.post(
        "/v1/inference/sessions",
        Map.of(
            "session",
            Hex.encode(terms.words()),
            "validAfter",
            0,
            "validBefore",
            untilS,
            "signature",
            signature));
  }

  @Test
  void aSessionNeedsAKeyAsItsSigner() {
    Address signer = rig.newKey().address();
    assertThat(open(wallet, SIGNATURE).raw().body()).contains("KEY_REQUIRED");
    assertThat(open(signer, "0x5a").raw().body()).contains("The wallet rejects it.");
    assertThat(rig.market.steps).isEmpty();

    assertThat(open(signer, SIGNATURE).status()).isEqualTo(200);
    assertThat(rig.market.steps).containsExactly("deploy", "open " + SIGNATURE);
  }

  private HttpRequest.Builder request() {
    return rig.to(EchoWorkload.ROUTE)
        .POST(HttpRequest.BodyPublishers.ofByteArray(EchoWorkload.body("one two", false)));
  }

  private JsonNode quote(HttpRequest.Builder request) {
    byte[] required = Base64.getDecoder().decode(rig.send(request).header(X402.REQUIRED));
    return JsonMapper.shared().readTree(required).at("/accepts/0");
  }

  private Reply pay(HttpRequest.Builder request, JsonNode quote, Address payer) {
    Requirements terms = Requirements.read(quote);
    BigInteger before = BigInteger.valueOf(rig.market.nowS() + terms.maxTimeoutSeconds());
    var transfer =
        new TransferAuthorization(
            payer, terms.payTo(), terms.amount(), BigInteger.ZERO, before, Bytes32.ZERO);
    var payload = Map.of("authorization", transfer.toText(), "signature", SIGNATURE);
    byte[] payment =
        JsonMapper.shared()
            .writeValueAsBytes(Map.of("x402Version", 2, "accepted", quote, "payload", payload));
    return rig.send(request.header(X402.SIGNATURE, Base64.getEncoder().encodeToString(payment)));
  }

  @Test
  void onlyTheWalletThatGetsAKeylessPriceIsDeployed() {
    JsonNode quote = quote(request());
    assertThat(pay(request(), quote, wallet).status()).isEqualTo(200);

    Reply refused = pay(request(), quote, rig.newKey().address());

    assertThat(Base64.getDecoder().decode(refused.header(X402.RESPONSE)))
        .asString()
        .contains("price_taken");
    assertThat(rig.market.steps).containsOnlyOnce("deploy");
  }

  @Test
  void anX402PaymentBuysAResponse() {
    HttpRequest.Builder request = request().header("Authorization", "Bearer " + wallet);

    Reply reply = pay(request, quote(request), wallet);

    assertThat(reply.json().path("text").asString()).as(reply.raw().body()).isEqualTo("one two");
    assertThat(rig.market.steps).startsWith("deploy", "transfer " + SIGNATURE);
  }
}
