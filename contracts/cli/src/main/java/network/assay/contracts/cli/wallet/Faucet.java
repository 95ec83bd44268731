package network.assay.contracts.cli.wallet;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.cli.wallet.MinterOptions.Change;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Operation.Step;
import network.assay.contracts.service.wallet.WalletOptions.Result;

/** Tops accounts up with test dollars, and with ETH from the wallet. A repeat adds nothing. */
public record Faucet(Operation operation) {
  /** The limit of one call of {@code TestDollar.faucet}. */
  static final BigInteger DOLLARS_MAX = BigInteger.valueOf(10_000_000_000L);

  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(70);
  private static final int RESPONSE_BYTES_MAX = 1 << 16;

  public void topUp(List<Address> accounts, BigInteger dollars, BigInteger wei) {
    Chain chain = operation.chain();
    requireMinter(chain, operation.account(), dollars);
    if (gas(operation.account()).signum() == 0) {
      chain.coordinator().ifPresent(this::askCoordinator);
    }
    operation.sendAll(
        accounts.stream().flatMap(account -> steps(account, dollars, wei).stream()).toList());
  }

  /** The top-up of dollars as a Safe's batch. Without accounts, it is for the Safe itself. */
  static Change forSafe(Chain chain, Address safe, List<Address> accounts, BigInteger dollars) {
    requireMinter(chain, safe, dollars);
    List<Address> recipients = accounts.isEmpty() ? List.of(safe) : accounts;
    List<Call<?>> calls = new ArrayList<>();
    for (Address to : recipients) {
      mints(chain, to, dollars).forEach(mint -> calls.add(TeamDollarAbi.faucet(to, mint)));
    }
    String text = "Each of %s has at least %s.".formatted(recipients, Amounts.dollars(dollars));
    return new Change(text, calls, new Result(Map.of("topUps", calls.size()), text));
  }

  /** The amounts of the calls that top an account up. */
  public static List<BigInteger> mints(Chain chain, Address to, BigInteger dollars) {
    BigInteger missing = dollars.subtract(chain.money().tokenBalance(to));
    return Stream.iterate(missing, rest -> rest.signum() > 0, rest -> rest.subtract(DOLLARS_MAX))
        .map(DOLLARS_MAX::min)
        .toList();
  }

  private static void requireMinter(Chain chain, Address account, BigInteger dollars) {
    if (!chain.deployment().hasTestToken()) {
      throw new ConfigProblem(
          "This network uses the token at %s, which has no faucet here. Get it from its issuer."
              .formatted(chain.deployment().token()));
    }
    if (dollars.signum() > 0 && !chain.hasFreeDollar()) {
      new Invitations(chain).requireMinter(account);
    }
  }

  private List<Step> steps(Address to, BigInteger dollars, BigInteger wei) {
    MoneyCalls money = operation.chain().money();
    List<Step> steps = new ArrayList<>();
    for (BigInteger mint : mints(operation.chain(), to, dollars)) {
      String text = "Minting %s for %s.".formatted(Amounts.dollars(mint), to);
      steps.add(
          new Step("mint " + to + " " + steps.size(), text, id -> money.faucet(id, to, mint)));
    }
    BigInteger pay = wei.subtract(gas(to));
    if (pay.signum() > 0 && !to.equals(operation.account())) {
      String text = "Sending %s to %s.".formatted(Amounts.eth(pay), to);
      steps.add(new Step("gas " + to, text, id -> TxIntent.pay(id, to, pay)));
    }
    return steps;
  }

  private BigInteger gas(Address account) {
    return operation.chain().rpc().compareBalance(account.hex());
  }

  /** The coordinator of a development chain also gives gas. Others have no such route. */
  private void askCoordinator(URI coordinator) {
    String request = Json.write(Map.of("address", operation.account()));
    operation.progress("This wallet has no ETH for gas. Asking the faucet of " + coordinator);
    try (BoundedHttp http = new BoundedHttp(HTTP_TIMEOUT, RESPONSE_BYTES_MAX)) {
      BoundedHttp.Answer response = http.postJson(coordinator.resolve("/v1/faucet"), request);
      if (response.isOk()) {
        operation.await(() -> gas(operation.account()).signum() > 0);
      } else {
        operation.progress(
            response.status() == 404
                ? "That coordinator has no faucet for gas. Send this wallet some ETH yourself."
                : "Its faucet gave no gas (HTTP " + response.status() + ").");
      }
    } catch (IOException e) {
      operation.progress("It is unreachable: " + e.getMessage());
    }
  }
}
