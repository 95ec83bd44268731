package network.assay.coordinator.app.gas;

import io.swagger.v3.oas.annotations.Operation;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.GasPrepayment.Terms;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.pay.TransferAuthorization;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The routes of gas allowances, and of transfers without ETH. */
@RestController
public class GasController {
  private final TokenRelay relay;
  private final Prepayments prepayments;

  public GasController(Prepayments prepayments) {
    this.relay = prepayments.relay();
    this.prepayments = prepayments;
  }

  /** The members of an EIP-3009 message. */
  public record AuthorizationMessage(
      Address from,
      Address to,
      Decimal value,
      Decimal validAfter,
      Decimal validBefore,
      Bytes32 nonce) {
    public TransferAuthorization asTransfer() {
      return TransferAuthorization.fromWords(parse().words());
    }

    PaymentAuthorization parse() {
      return new PaymentAuthorization(
          from,
          to,
          value.toBigInteger(128),
          validAfter.toBigInteger(128),
          validBefore.toBigInteger(128),
          nonce);
    }
  }

  public record SignedAuthorization(
      AuthorizationMessage authorization, AccountSignature signature) {}

  @Operation(summary = "A wallet's gas allowance, and the terms of a prepayment")
  @GetMapping("/v1/gas/{wallet}")
  Terms terms(@PathVariable("wallet") String wallet) {
    return prepayments.terms(Address.fromHex(wallet));
  }

  @Operation(summary = "Buys gas with a ReceiveWithAuthorization. Repeat it to see its progress.")
  @PostMapping("/v1/gas")
  Progress prepay(@JsonBody(bytesMax = 8_192) SignedAuthorization body) {
    return prepayments.take(body.authorization().parse(), body.signature());
  }

  @Operation(summary = "Relays a TransferWithAuthorization. Repeat it to see its progress.")
  @PostMapping("/v1/transfers")
  Progress transfer(@JsonBody(bytesMax = 8_192) SignedAuthorization body) {
    var transfer = body.authorization().asTransfer();
    String key = relay.key("transfer/", transfer);
    return relay.progress(key).orElseGet(() -> send(key, transfer, body.signature()));
  }

  private Progress send(String key, TransferAuthorization transfer, AccountSignature signature) {
    var _ = prepayments.rates(); // Without allowances, nothing would ration transfers.
    if (transfer.value().signum() == 0) {
      throw RefusedException.conflict("WRONG_AMOUNT", "The amount must be positive.");
    }
    try {
      var _ = Recipients.require(relay.chain().deployment(), transfer.to());
    } catch (ConfigProblem e) {
      throw RefusedException.malformed("BAD_RECIPIENT", String.valueOf(e.getMessage()));
    }
    Call call = relay.checked(transfer, transfer.validBefore(), signature);
    prepayments.allowances().reserve(transfer.from(), Relay.TRANSFER, key);
    return relay.send(key, call);
  }
}
