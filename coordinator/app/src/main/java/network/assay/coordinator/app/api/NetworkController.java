package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.math.BigInteger;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.api.model.NetworkResponse;
import network.assay.coordinator.app.api.model.NetworkResponse.OfferResponse;
import network.assay.coordinator.app.api.model.NetworkResponse.Token;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** {@code GET /v1/health}, {@code GET /v1/network} and {@code GET /v1/accounts/…}. */
@RestController
public class NetworkController {
  private static final int OFFERS_MAX = 500;

  private final Chain chain;
  private final OfferService offerService;
  private final Supplier<HealthView> health;
  private final String image;

  /**
   * The coordinator's health.
   *
   * @param level UP, DEGRADED or DOWN; an unknown state counts as DOWN
   * @param components a one-sentence status for each component
   */
  @Schema(name = "Health")
  public record HealthView(
      @Schema(allowableValues = {"UP", "DEGRADED", "DOWN"}) String level,
      Map<String, String> components) {}

  /**
   * Creates the controller.
   *
   * @param image the container image that the operator suggests; empty for none
   */
  public NetworkController(
      Chain chain, OfferService offerService, Supplier<HealthView> health, String image) {
    this.image = image;
    this.chain = chain;
    this.offerService = offerService;
    this.health = health;
  }

  @Operation(summary = "The coordinator's health")
  @ApiResponse(responseCode = "503", description = "It is down", useReturnTypeSchema = true)
  @GetMapping("/v1/health")
  ResponseEntity<HealthView> health() {
    HealthView view = health.get();
    return ResponseEntity.status(view.level().equals("DOWN") ? 503 : 200).body(view);
  }

  /** Describes the network. Clients should trust their own contract addresses over these. */
  @Operation(summary = "Contracts, fee and standing offers")
  @GetMapping("/v1/network")
  NetworkResponse network() {
    Deployment at = chain.deployment();
    Chain.Bounds bounds = chain.bounds();
    return new NetworkResponse(
        BigInteger.valueOf(at.chainId()),
        chain.nowS(),
        chain.self(),
        at.market(),
        at.settlement(),
        at.committee(),
        at.vault(),
        at.devices(),
        new Token(at.token(), at.tokenName(), at.tokenVersion()),
        bounds.feeBps(),
        bounds.bucketS(),
        image.isEmpty() ? null : image,
        offerService.shown(OFFERS_MAX).stream().map(OfferResponse::of).toList());
  }

  record Account(
      Address address,
      BigInteger balance,
      @Schema(description = "Refunds in the vault, until the account calls TokenVault.withdraw")
          BigInteger credit,
      @Schema(
              description =
                  "One signature pays (EIP-3009). Otherwise a permit does, or a transfer to the order's own address.")
          boolean paysBySignature,
      @Schema(
              description =
                  "For its next permit (EIP-2612); absent for contracts and for tokens without permits")
          @Nullable BigInteger permitNonce) {}

  @Operation(summary = "An account's tokens and credit, and whether its signature can pay")
  @GetMapping("/v1/accounts/{address}")
  Account account(@PathVariable("address") String address) {
    Address account = Address.fromHex(address);
    return new Account(
        account,
        chain.tokenBalance(account),
        chain.credit(account),
        chain.paysBySignature(account),
        chain.permitNonce(account).orElse(null));
  }
}
