package network.assay.contracts.cli.stake;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.RecipientOption;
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
      description =
          "Move unbonded stake and your other vault credit to a wallet. For credit alone, use assay wallet withdraw.")
  void withdraw(
      @Mixin WalletOptions options,
      @Mixin RecipientOption to,
      @Option(
              names = "--provider",
              paramLabel = "ADDRESS",
              description = "Withdraw stake that you undelegated from this provider.")
          @Nullable String provider) {
    Optional<Address> from = Optional.ofNullable(provider).map(Units::address);
    options.run(
        "stake withdraw " + from,
        operation -> {
          Address recipient = to.of(operation);
          BigInteger amount = new Staking(operation).withdraw(from, recipient);
          return new Result(
              Map.of("withdrawn", amount, "to", recipient),
              "Withdrew %s to %s.".formatted(Amounts.dollars(amount), recipient));
        });
  }

  @Command(name = "rebond", description = "Cancel the unbonding of your own stake.")
  void rebond(@Mixin WalletOptions options) {
    change(options, "rebond", Optional.empty(), Staking::rebond);
  }

  @Command(
      name = "unbond-oracle",
      description = "Start unbonding an oracle's stake with only its operator's key.")
  void unbondOracle(
      @Mixin WalletOptions options,
      @Option(
              names = "--resign",
              description =
                  "First remove the key from every committee permanently, as after its loss.")
          boolean resigns,
      @Parameters(paramLabel = "ADDRESS", description = "The address of the oracle's signing key.")
          String address) {
    Address key = Units.address(address);
    options.run(
        "stake unbond-oracle " + key,
        operation -> {
          OracleStakeCalls.Bond bond = new Staking(operation).unbondOracle(key, resigns);
          return new Result(
              bond,
              "%s of %s is unbonding until %s. Then run assay wallet recover."
                  .formatted(
                      Amounts.dollars(bond.unbonding()),
                      Amounts.dollars(bond.staked()),
                      Instant.ofEpochSecond(bond.availableAt())));
        });
  }

  @Command(
      name = "retire-device",
      description = "Deactivate a device permanently, as after the theft of its key.")
  void retireDevice(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "ADDRESS", description = "The device's address.") String address) {
    Address device = Units.address(address);
    options.run(
        "stake retire-device " + device,
        operation -> {
          new OwnDevice(operation, device).retire();
          return new Result(
              Map.of("retired", device),
              "Device %s is retired. To replace it, run assay agent init with a new --folder: docs/provide/agent.md#replace-a-device-key."
                  .formatted(device));
        });
  }

  @Command(
      name = "void-offers",
      description = "Void the job and rental offers that a device has signed so far.")
  void voidOffers(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "ADDRESS", description = "The device's address.") String address) {
    Address device = Units.address(address);
    options.run(
        "stake void-offers " + device,
        operation -> {
          new OwnDevice(operation, device).voidOffers(System.currentTimeMillis());
          return new Result(
              Map.of("voided", device),
              "The offers of " + device + " are void. Restart its agent to publish new ones.");
        });
  }

  @Command(
      name = "pay-delegators",
      description = "Add to your delegators' stake, less your commission.")
  void payDelegators(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "DOLLARS", description = AMOUNT) String dollars) {
    BigInteger amount = positive(dollars);
    change(
        options,
        "pay-delegators " + amount,
        Optional.empty(),
        staking -> staking.payDelegators(amount));
  }

  @Command(name = "commission", description = "Announce your share of what delegators are paid.")
  void commission(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "SHARE", description = "Such as 10%%.") String share) {
    if (share.matches("0*[1-9][0-9]*")) {
      // Governance reads a bare number as basis points, which a provider would not expect.
      throw new IllegalArgumentException("Give the commission with a percent sign, such as 10%.");
    }
    int bps = Units.bps(share);
    options.run(
        "stake commission " + bps,
        operation -> {
          long fromS = new Staking(operation).announceCommission(bps);
          return new Result(
              Map.of("commissionBps", bps, "fromS", fromS),
              "The commission is %s from %s."
                  .formatted(Units.percent(bps), Instant.ofEpochSecond(fromS)));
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
