package network.assay.coordinator.app.keys;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.coordinator.app.account.ReadGate;
import network.assay.coordinator.app.gas.GasController.AuthorizationMessage;
import network.assay.coordinator.app.gas.GasController.SignedAuthorization;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The routes with which a wallet manages its hosted keys; see docs/buy/hosted-keys.md. */
@RestController
public class KeysController {
  private static final int BODY_BYTES_MAX = 16_384;
  private static final int KEYS_PER_PAGE = 10;
  private static final int RECEIPTS_PER_PAGE = 20;

  private final HostedKeys keys;
  private final KeyIntake intake;
  private final ReadGate gate;

  KeysController(HostedKeys keys) {
    this.keys = keys;
    this.intake = new KeyIntake(keys, keys.prepayments().relay());
    this.gate = new ReadGate(keys.clock()::millis);
  }

  record KeyList(
      @Schema(description = "The most that a key holds; absent if this coordinator creates none")
          @Nullable BigInteger balanceMax,
      Address nextAccount,
      long chainTimeS,
      List<KeyView> keys,
      boolean hasMore) {}

  record KeyView(
      Address account,
      String name,
      @Schema(allowableValues = {"ACTIVE", "REVOKED", "LOST"}) String state,
      BigInteger balance,
      @Nullable BigInteger limit,
      String per,
      List<String> models,
      boolean reduced,
      BigInteger spentInPeriod,
      BigInteger spent) {}

  public record NewKey(
      KeySettings key, AuthorizationMessage authorization, AccountSignature signature) {}

  public record Revocation(AccountSignature signature) {}

  public record KeyReceiptQuery(
      @Schema(description = "The signed date in UTC, at most a day from today") String day,
      AccountSignature signature,
      @Schema(description = "The last id of the page before") @Nullable Bytes32 before) {}

  record KeyReceipts(List<KeyCharges.Charge> receipts, boolean hasMore) {}

  @Operation(summary = "A wallet's hosted API keys, and the account of its next one")
  @GetMapping("/v1/accounts/{address}/keys")
  KeyList list(
      @PathVariable("address") String address,
      @RequestParam("page") Optional<String> page,
      HttpServletRequest request)
      throws InterruptedException {
    Address wallet = Address.fromHex(address);
    int skipped = KEYS_PER_PAGE * (int) new Decimal("page", page.orElse("0")).toLong(20);
    return gate.pass(Upload.of(request).client(), () -> list(wallet, skipped));
  }

  private KeyList list(Address wallet, int skipped) {
    int next = keys.accounts().nextNumber(wallet);
    return new KeyList(
        keys.balanceMax().orElse(null),
        keys.accounts().signer(wallet, next).address(),
        keys.chain().nowS(),
        keys.rows().of(wallet, skipped, KEYS_PER_PAGE).stream()
            .map(keys.accounts()::confirm)
            .map(this::view)
            .toList(),
        skipped + KEYS_PER_PAGE < next);
  }

  private KeyView view(ApiKey key) {
    NamedKey limits = key.limits();
    KeySpending spending = keys.spending(key);
    BigInteger balance = keys.balance(key);
    String inUse = key.hasSecret() ? "ACTIVE" : "LOST";
    return new KeyView(
        key.account(),
        limits.name(),
        key.isRevoked() ? "REVOKED" : inUse,
        balance,
        key.spendMax().orElse(null),
        limits.per().label(),
        limits.models(),
        key.buysReduced(),
        spending.balance(limits).spent(),
        spending.spentSince("", LocalDate.EPOCH));
  }

  @Operation(summary = "Creates and funds a key. Repeat it to see its progress.")
  @PostMapping("/v1/keys")
  Progress create(@JsonBody(bytesMax = BODY_BYTES_MAX) NewKey body) {
    return intake.create(body.key(), body.authorization().asTransfer(), body.signature());
  }

  @Operation(summary = "Adds to a key's balance. Repeat it to see its progress.")
  @PostMapping("/v1/keys/refills")
  Progress refill(@JsonBody(bytesMax = BODY_BYTES_MAX) SignedAuthorization body) {
    return intake.refill(body.authorization().asTransfer(), body.signature());
  }

  @Operation(summary = "Revokes a key and returns its balance. Repeat it to see its progress.")
  @PostMapping("/v1/keys/{account}/revoke")
  Progress revoke(
      @PathVariable("account") String account,
      @JsonBody(bytesMax = BODY_BYTES_MAX) Revocation body) {
    return intake.revoke(Address.fromHex(account), body.signature());
  }

  @Operation(summary = "A key's receipts, newest first")
  @PostMapping("/v1/keys/{account}/receipts")
  KeyReceipts receipts(
      @PathVariable("account") String address,
      @JsonBody(bytesMax = BODY_BYTES_MAX) KeyReceiptQuery body) {
    Address account = Address.fromHex(address);
    LocalDate today = LocalDate.ofInstant(keys.clock().instant(), ZoneOffset.UTC);
    if (today
        .minusDays(1)
        .datesUntil(today.plusDays(2))
        .noneMatch(day -> day.toString().equals(body.day()))) {
      throw RequestRefused.invalid("day", "The signed date must be within a day of " + today + ".");
    }
    String text =
        "Assay: show the receipts of the API key %s on %s".formatted(account.hex(), body.day());
    ApiKey key = intake.signed(account, text, body.signature());
    var page =
        keys.charges()
            .receipts(key.account(), Optional.ofNullable(body.before()), RECEIPTS_PER_PAGE + 1);
    return new KeyReceipts(
        page.stream().limit(RECEIPTS_PER_PAGE).toList(), page.size() > RECEIPTS_PER_PAGE);
  }
}
