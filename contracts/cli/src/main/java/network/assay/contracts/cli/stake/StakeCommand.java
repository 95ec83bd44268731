package network.assay.contracts.cli.stake;

import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay stake}. */
@Command(
    name = "stake",
    description = "Manage a provider's stake, or delegate to a provider.",
    footer = {
      "",
      "After an interruption, run the same command again. Nothing is sent twice.",
      "Oracles stake with assay oracle bond."
    })
public final class StakeCommand {
  private static final String AMOUNT = "The amount in dollars.";
  private static final String AMOUNT_OR_ALL = "The amount in dollars, or all.";
  private static final String PROVIDER = "The provider's address.";

  @Command(
      name = "status",
      description = "Show stake that is free, locked, delegated or unbonding.")
  void status(
      @Mixin WalletOptions options,
      @Option(
              names = "--provider",
              paramLabel = "ADDRESS",
              description = "Show what the account has delegated to this provider.")
          @Nullable String provider,
      @Parameters(arity = "0..1", paramLabel = "ADDRESS", description = "Default: your wallet.")
          @Nullable String address) {
    Address account = options.account(address);
    Optional<Address> to = Optional.ofNullable(provider).map(Units::address);
    StakeStatus status = options.read(chain -> StakeStatus.read(chain, account, to));
    options.print(new Result(status, status.text()));
  }

  @Command(
      name = "add",
      description = "Add to your stake, from vault credit first and then from your wallet.")
  void add(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "DOLLARS", description = AMOUNT) String dollars) {
    BigInteger amount = positive(dollars);
    change(options, "add " + amount, Optional.empty(), staking -> staking.add(amount));
  }

  @Command(
      name = "unbond",
      description = "Start unbonding stake that is not locked. It can be slashed until withdrawn.")
  void unbond(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "DOLLARS", description = AMOUNT_OR_ALL) String dollars) {
    Optional<BigInteger> amount = positiveOrAll(dollars);
    change(options, "unbond " + amount, Optional.empty(), staking -> staking.unbond(amount));
  }

  @Command(
      name = "delegate",
      description = "Back a provider with your stake. It is slashed after the provider's own.")
  void delegate(
      @Mixin WalletOptions options,
      @Parameters(index = "0", paramLabel = "PROVIDER", description = PROVIDER) String provider,
      @Parameters(index = "1", paramLabel = "DOLLARS", description = AMOUNT) String dollars) {
    Address to = Units.address(provider);
    BigInteger amount = positive(dollars);
    change(options, "delegate " + amount, Optional.of(to), staking -> staking.delegate(to, amount));
  }

  @Command(name = "undelegate", description = "Start unbonding stake that you have delegated.")
  void undelegate(
      @Mixin WalletOptions options,
      @Parameters(index = "0", paramLabel = "PROVIDER", description = PROVIDER) String provider,
      @Parameters(index = "1", paramLabel = "DOLLARS", description = AMOUNT_OR_ALL)
          String dollars) {
    Address to = Units.address(provider);
    Optional<BigInteger> amount = positiveOrAll(dollars);
    change(
        options,
        "undelegate " + amount,
        Optional.of(to),
        staking -> staking.undelegate(to, amount));
  }

  @Command(
      name = "withdraw",
      description = "Move unbonded stake and your other vault credit to your wallet.")
  void withdraw(
      @Mixin WalletOptions options,
      @Option(
              names = "--provider",
              paramLabel = "ADDRESS",
              description = "Withdraw stake that you undelegated from this provider.")
          @Nullable String provider) {
    Optional<Address> from = Optional.ofNullable(provider).map(Units::address);
    options.run(
        "stake withdraw " + from,
        operation -> {
          BigInteger amount = new Staking(operation).withdraw(from);
          return new Result(
              Map.of("withdrawn", amount, "to", operation.account()),
              "Withdrew %s to %s.".formatted(Amounts.dollars(amount), operation.account()));
        });
  }

  private static void change(
      WalletOptions options, String command, Optional<Address> provider, Consumer<Staking> action) {
    options.run(
        "stake " + command + " " + provider,
        operation -> {
          action.accept(new Staking(operation));
          StakeStatus status = StakeStatus.read(operation.chain(), operation.account(), provider);
          return new Result(status, status.text());
        });
  }

  private static Optional<BigInteger> positiveOrAll(String dollars) {
    return dollars.equals("all") ? Optional.empty() : Optional.of(positive(dollars));
  }

  private static BigInteger positive(String dollars) {
    BigInteger amount = Amounts.parseDollars(dollars);
    if (amount.signum() == 0) {
      throw new ConfigProblem("The amount must be more than 0.");
    }
    return amount;
  }
}
