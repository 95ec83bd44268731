package network.assay.contracts.cli.wallet;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import network.assay.contracts.support.PrintableText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;

/** {@code assay wallet redeem}. */
@Command(
    name = "redeem",
    description = "Get the test dollars of a team's invitation. It needs no ETH.")
final class RedeemCommand implements Runnable {
  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(70);
  private static final int RESPONSE_BYTES_MAX = 1 << 16;

  @Mixin private WalletOptions options = new WalletOptions();

  @Parameters(paramLabel = "CODE", description = "The code, which starts with invite-.")
  private String text = "";

  private record Redeemed(BigInteger redeemed, Address to, BigInteger wallet) {}

  @Override
  public void run() {
    InvitationCode code = InvitationCode.parse(text);
    options.run("redeem " + code.address(), operation -> redeem(operation, code));
  }

  private static Result redeem(Operation operation, InvitationCode code) {
    Chain chain = operation.chain();
    Address to = operation.account();
    Invitations invitations = new Invitations(chain);
    BigInteger amount = invitations.worth(code.address());
    BigInteger before = chain.money().tokenBalance(to);
    if (amount.signum() == 0) {
      throw new ConfigProblem(
          "This invitation is used, expired or of another network. Your wallet has %s."
              .formatted(Amounts.dollars(before)));
    }
    Signature signature =
        new Invitations.Redemption(to).sign(chain.deployment().tokenDomain(), code.key());
    if (chain.hasGas(to) || chain.coordinator().isEmpty()) {
      operation.send(
          "redeem", "Redeeming the invitation.", id -> invitations.redeem(id, to, signature));
    } else {
      operation.progress("Asking the coordinator to redeem the invitation.");
      relay(chain.coordinator().get(), Map.of("recipient", to, "signature", signature.hex()));
    }
    operation.await(() -> invitations.worth(code.address()).signum() == 0);
    BigInteger wallet = chain.money().tokenBalance(to);
    return new Result(
        new Redeemed(amount, to, wallet),
        "Redeemed %s. %s has %s.".formatted(Amounts.dollars(amount), to, Amounts.dollars(wallet)));
  }

  private static void relay(URI coordinator, Map<String, Object> request) {
    try (BoundedHttp http = new BoundedHttp(HTTP_TIMEOUT, RESPONSE_BYTES_MAX)) {
      BoundedHttp.Answer answer =
          http.postJson(coordinator.resolve("/v1/invitations"), Json.write(request));
      if (!answer.isOk()) {
        String detail = Json.mapper().readTree(answer.body().toArray()).path("detail").asString("");
        throw new ConfigProblem(
            "The coordinator has not redeemed the invitation. " + PrintableText.of(detail, " "));
      }
    } catch (IOException | JacksonException e) {
      throw new ConfigProblem(
          "The coordinator %s did not confirm the invitation. Run the command again, or send this wallet some ETH first."
              .formatted(coordinator),
          e);
    }
  }
}
