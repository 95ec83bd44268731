package network.assay.contracts.cli.wallet;

import static network.assay.contracts.service.Amounts.dollars;
import static network.assay.contracts.service.Amounts.eth;

import java.math.BigInteger;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.SigningKeys;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.GasPrepayment;
import network.assay.contracts.service.wallet.KeyOptions;
import network.assay.contracts.service.wallet.MaxGasOption;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.RecipientOption;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.service.wallet.RelayClient;
import network.assay.contracts.service.wallet.Vault;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay wallet}. */
@Command(
    name = "wallet",
    description = "Create a wallet, show its balance, and get, send or recover dollars.",
    subcommands = {
      FundCommand.class,
      InviteCommand.class,
      MinterCommand.class,
      RedeemCommand.class,
      ReturnCommand.class,
      PrepayGasCommand.class
    },
    footer =
        "%nAfter an interruption, run the same command again in the same folder. Nothing is sent twice.")
public final class WalletCommand {
  private static final String SEARCH_ALL =
      "Search the whole chain without the coordinator's index, however many requests that takes.";

  @Spec private CommandSpec spec = CommandSpec.create();

  private record Created(Address address, String file, boolean created) {}

  @Command(
      name = "new",
      description = "Create a key, encrypted if there is a password. An existing key is kept.")
  void create(
      @Mixin KeyOptions key,
      @Option(names = "--json", description = "Print the result as JSON.") boolean json) {
    boolean isNew = !Files.exists(key.file());
    Optional<String> password = key.password();
    Address address = isNew ? key.generate() : SigningKeys.open(key.file(), password).address();
    String note =
        !isNew
            ? "already existed and was not changed"
            : password.isPresent() ? "is encrypted; back it up" : "is not encrypted; back it up";
    spec.commandLine()
        .getOut()
        .println(
            json
                ? Json.write(new Created(address, key.file().toString(), isNew))
                : "address  %s%nkey      %s (%s)".formatted(address, key.file(), note));
  }

  @Command(
      name = "balance",
      description = "Show all of an account's money, and when each part returns.")
  void balance(
      @Mixin WalletOptions options,
      @Option(names = "--search-all", description = SEARCH_ALL) boolean searchAll,
      @Parameters(arity = "0..1", paramLabel = "ADDRESS", description = "Default: your wallet.")
          @Nullable String address) {
    Address account = options.account(address);
    Balance balance =
        options.read(
            chain -> Balance.read(Holdings.of(chain, account, searchAll, options::progress)));
    options.print(new Result(balance, balance.text()));
  }

  @Command(
      name = "recover",
      description = {
        "Close all inference sessions, collect everything that is due, and withdraw all credit.",
        "It stops no rental and unbonds no stake. Sessions and questions refund your wallet, even with --to."
      })
  int recover(
      @Mixin WalletOptions options,
      @Mixin RecipientOption to,
      @Option(names = "--search-all", description = SEARCH_ALL) boolean searchAll) {
    return options.call(
        "recover",
        operation -> {
          Address recipient = to.of(operation);
          Recovery.Outcome outcome =
              new Recovery(operation, options.signer(), searchAll).run(recipient);
          options.print(new Result(outcome, outcome.text(operation.chain().nowS())));
          return outcome.exitCode();
        });
  }

  @Command(
      name = "send",
      description = {
        "Send dollars or ETH from your wallet. Without ETH, the coordinator pays the gas for dollars.",
        "Without --state, it keeps one journal for all folders, and resumes from any of them."
      })
  void send(
      @Mixin WalletOptions options,
      @Mixin MaxGasOption maxGas,
      @Option(names = "--eth", description = "Send ETH instead of dollars.") boolean isEth,
      @Parameters(index = "0", paramLabel = "ADDRESS", description = "The recipient.")
          String address,
      @Parameters(index = "1", paramLabel = "AMOUNT", description = "Such as 0.50, or all.")
          String text) {
    if (text.startsWith("0x") && !address.startsWith("0x")) {
      throw new IllegalArgumentException("The recipient comes first: wallet send ADDRESS AMOUNT.");
    }
    Address to = Units.address(address);
    Optional<BigInteger> amount =
        text.equals("all")
            ? Optional.empty()
            : Optional.of(isEth ? Amounts.parseEth(text) : Amounts.parseDollars(text));
    options.shareJournalBetweenFolders();
    options.run(
        "send %s %s %s".formatted(to, amount, isEth),
        operation -> {
          Address recipient = Recipients.require(operation.chain().deployment(), to);
          var transfer = new Transfer(operation, options.signer(), recipient, isEth);
          BigInteger least = amount.orElse(BigInteger.ONE);
          return withGas(options, maxGas, operation.chain(), least, () -> transfer.send(amount));
        });
  }

  /** Repeats the steps after a prepayment, if the coordinator refuses them for lack of gas. */
  static <T> T withGas(
      WalletOptions options, MaxGasOption maxGas, Chain chain, BigInteger cost, Supplier<T> steps) {
    if (chain.coordinator().isEmpty()) {
      return steps.get();
    }
    return new GasPrepayment(chain.coordinator().get(), chain.deployment(), options.signer())
        .paying(steps, cost, RelayClient::codeOf, maxGas.consent());
  }

  private record Funded(Address address, BigInteger wallet, BigInteger gasWei) {
    String line() {
      return "%s has %s and %s.".formatted(address, dollars(wallet), eth(gasWei));
    }
  }

  @Command(
      name = "faucet",
      description = {
        "Top up accounts with test dollars. If only the team mints them, it needs the minter's key or --safe.",
        "Your wallet pays the gas. A development network's coordinator gives an empty wallet some."
      })
  void faucet(
      @Mixin MinterOptions options,
      @Option(
              names = "--dollars",
              paramLabel = "TOTAL",
              defaultValue = "100",
              description = "The balance to reach, at most 10000. Default: ${DEFAULT-VALUE}.")
          String total,
      @Option(
              names = "--eth",
              paramLabel = "TOTAL",
              defaultValue = "0",
              description = "Also top up each ADDRESS to this much ETH, from your wallet.")
          String gas,
      @Parameters(split = ",", paramLabel = "ADDRESS", description = "Default: your wallet.")
          @Nullable List<String> addresses) {
    if (addresses != null && addresses.getFirst().matches("\\$?[0-9.]{1,12}")) {
      throw new ConfigProblem(
          "Give an amount with --dollars. The argument is an address to top up.");
    }
    BigInteger units = Amounts.parseDollars(total);
    BigInteger wei = Amounts.parseEth(gas);
    if (units.compareTo(Faucet.DOLLARS_MAX) > 0) {
      throw new ConfigProblem("--dollars must be at most " + dollars(Faucet.DOLLARS_MAX) + ".");
    }
    List<Address> named =
        addresses == null ? List.of() : addresses.stream().map(Units::address).distinct().toList();
    if (named.isEmpty() && wei.signum() > 0) {
      throw new ConfigProblem("--eth sends ETH from your wallet to others. Name their addresses.");
    }
    if (options.safe.file().isEmpty()) {
      options.wallet.run("faucet", operation -> topUp(operation, named, units, wei));
    } else if (wei.signum() == 0) {
      options.run("faucet", (chain, safe) -> Faucet.forSafe(chain, safe, named, units));
    } else {
      throw new ConfigProblem("--safe only mints. Send ETH from a wallet with --dollars 0 --eth.");
    }
  }

  private static Result topUp(
      Operation operation, List<Address> named, BigInteger units, BigInteger wei) {
    List<Address> accounts = named.isEmpty() ? List.of(operation.account()) : named;
    new Faucet(operation).topUp(accounts, units, wei);
    List<Funded> funded =
        accounts.stream().map(account -> funded(operation.chain(), account)).toList();
    String text = funded.stream().map(Funded::line).collect(Collectors.joining("\n"));
    return new Result(Map.of("accounts", funded), text);
  }

  private static Funded funded(Chain chain, Address account) {
    return new Funded(
        account, chain.money().tokenBalance(account), chain.rpc().compareBalance(account.hex()));
  }

  private record Withdrawn(BigInteger withdrawn, Address to, BigInteger pending) {}

  @Command(
      name = "withdraw",
      description =
          "Move all your earnings, refunds and other vault credit to a wallet. wallet send pays an amount.")
  void withdraw(
      @Mixin WalletOptions options, @Mixin RecipientOption to, @Mixin MaxGasOption maxGas) {
    options.run(
        "withdraw",
        operation -> {
          Address recipient = to.of(operation);
          Vault vault = new Vault(operation);
          vault.claimIfAffordable();
          Supplier<BigInteger> withdrawal = () -> vault.withdrawAll(recipient, options.signer());
          BigInteger amount =
              withGas(options, maxGas, operation.chain(), BigInteger.ZERO, withdrawal);
          BigInteger pending =
              operation.chain().contracts().settlement().pending(operation.account()).amount();
          String text =
              (amount.signum() == 0
                      ? "There is nothing to withdraw."
                      : "Withdrew %s to %s.".formatted(dollars(amount), recipient))
                  + (pending.signum() == 0
                      ? ""
                      : " %s is still in challenge windows.".formatted(dollars(pending)));
          return new Result(new Withdrawn(amount, recipient, pending), text);
        });
  }
}
