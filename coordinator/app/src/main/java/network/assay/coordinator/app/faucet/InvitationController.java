package network.assay.coordinator.app.faucet;

import io.swagger.v3.oas.annotations.Operation;
import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.IntentConflict;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Pays the gas of invitations. Each costs one transaction at most, so the team's own invitations
 * bound what this route can spend.
 */
@RestController
public class InvitationController {
  private final Chain chain;
  private final TransactionSender sender;

  public InvitationController(AssayContracts contracts, TransactionSender sender) {
    this.chain = new Chain(contracts.rpc(), contracts.deployment(), Optional.empty());
    this.sender = sender;
  }

  public record InvitationRequest(Address recipient, Signature signature) {}

  record InvitationResponse(BigInteger amount, String transaction) {}

  @Operation(summary = "Redeems an invitation, if only the team mints the token; elsewhere 404")
  @PostMapping("/v1/invitations")
  InvitationResponse redeem(@JsonBody(bytesMax = 1_024) InvitationRequest body) {
    Invitations invitations = new Invitations(chain);
    Bytes32 digest =
        new Invitations.Redemption(body.recipient()).digest(chain.deployment().tokenDomain());
    Address invitation = Secp256k1.recover(digest, body.signature()).orElse(Address.ZERO);
    BigInteger amount = invitations.worth(invitation);
    if (amount.signum() == 0 || body.recipient().isZero()) {
      throw RefusedException.notFound(
          "NO_INVITATION", "The invitation is unknown, used or expired.");
    }
    TxIntent intent =
        invitations.redeem("invitation " + invitation, body.recipient(), body.signature());
    try {
      return new InvitationResponse(amount, Faucet.hash(sender.submit(intent)));
    } catch (IntentConflict _) {
      throw RefusedException.conflict(
          "NO_INVITATION", "The invitation was sent for another recipient.");
    }
  }
}
