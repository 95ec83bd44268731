package network.assay.contracts.cli.wallet;

import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay wallet fund}. */
@Command(
    name = "fund",
    description = {
      "Top up your wallet from a browser's wallet, with one signature and no ETH.",
      "It creates the key if there is none, prints a link and a code, and waits up to 15 minutes."
    })
final class FundCommand implements Runnable {
  private static final Duration WAIT_MAX = Duration.ofMinutes(15);
  private static final Duration POLL = Duration.ofSeconds(2);

  @Mixin private WalletOptions options = new WalletOptions();

  @Parameters(paramLabel = "DOLLARS", description = "The balance to reach, such as 5 or 0.50.")
  private String dollars = "";

  private record Funded(BigInteger received, Address to, BigInteger wallet) {}

  @Override
  public void run() {
    BigInteger total = Amounts.parseDollars(dollars);
    if (total.signum() == 0) {
      throw new ConfigProblem("The amount must be more than 0.");
    }
    options.print(options.read(chain -> fund(chain, total)));
  }

  private Result fund(Chain chain, BigInteger total) {
    URI coordinator =
        chain
            .coordinator()
            .orElseThrow(() ->
                new ConfigProblem(
                    "The link needs a coordinator. Give --network the address from its Account page."));
    options
        .createKeyIfMissing()
        .ifPresent(file -> options.progress("Created " + file + ". Back it up."));
    Address to = options.signer().address();
    BigInteger before = chain.money().tokenBalance(to);
    if (before.compareTo(total) >= 0) {
      return new Result(
          new Funded(BigInteger.ZERO, to, before),
          "%s already has %s.".formatted(to, Amounts.dollars(before)));
    }
    BigInteger amount = total.subtract(before);
    FundingLink link = FundingLink.of(to, amount);
    options.progress("Open this link in the browser that has your wallet: " + link.on(coordinator));
    options.progress("Enter this code there: " + link.code());
    options.progress("Waiting for %s at %s.".formatted(Amounts.dollars(amount), to));
    BigInteger wallet = awaitBalance(chain, to, total);
    BigInteger received = wallet.subtract(before);
    return new Result(
        new Funded(received, to, wallet),
        "Received %s. %s has %s."
            .formatted(Amounts.dollars(received), to, Amounts.dollars(wallet)));
  }

  private static BigInteger awaitBalance(Chain chain, Address account, BigInteger least) {
    long startNs = System.nanoTime();
    try {
      while (System.nanoTime() - startNs < WAIT_MAX.toNanos()) {
        BigInteger balance = chain.money().tokenBalance(account);
        if (balance.compareTo(least) >= 0) {
          return balance;
        }
        Thread.sleep(POLL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new ConfigProblem(
        "The balance has not reached that amount within %d minutes. The link still works, and assay wallet balance shows what has arrived."
            .formatted(WAIT_MAX.toMinutes()));
  }
}
