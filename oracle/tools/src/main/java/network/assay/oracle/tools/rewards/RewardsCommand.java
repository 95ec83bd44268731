package network.assay.oracle.tools.rewards;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.rewards.AccountRewards;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay rewards}. */
@Command(
    name = "rewards",
    description = "List, claim, sponsor and fund weekly rewards.",
    subcommands = SponsorCommand.class,
    footer = "%nAfter an interruption, run the same command again. Nothing is sent twice.")
public final class RewardsCommand {
  private static final long NEXT_BLOCK_MAX_S = 30;

  private record Claimed(Address account, BigInteger claimed, BigInteger credit) {}

  private record Funded(Address distributor, BigInteger amount) {}

  public static RewardCalls calls(Chain chain) {
    return RewardCalls.of(chain.contracts())
        .orElseThrow(() ->
            new ConfigProblem(
                "This network pays no rewards, because its address book has no NetworkReports."
                    + " Its operators can add it with assay deploy --upgrade."));
  }

  @Command(name = "ls", description = "Show a provider's rewards and the open sponsorships.")
  void list(
      @Mixin WalletOptions options,
      @Parameters(arity = "0..1", paramLabel = "ADDRESS", description = "Default: your wallet.")
          @Nullable String address) {
    Address account = options.account(address);
    Statement statement = options.read(chain -> Statement.read(calls(chain), account));
    options.print(new Result(statement, statement.text()));
  }

  @Command(
      name = "claim",
      description = "Turn a provider's claimable rewards into its vault credit.")
  void claim(
      @Mixin WalletOptions options,
      @Parameters(
              arity = "0..1",
              paramLabel = "ADDRESS",
              description = "The provider, if not your wallet. Your wallet pays the gas.")
          @Nullable String address) {
    Address account = options.account(address);
    options.run(
        "rewards claim " + account,
        operation -> {
          BigInteger claimed = claimAll(operation, account);
          BigInteger credit = operation.chain().money().credit(account);
          String text =
              claimed.signum() == 0
                  ? "%s has nothing to claim now. See assay rewards ls.".formatted(account)
                  : "Claimed %s. %s has %s of vault credit, which assay wallet withdraw pays out."
                      .formatted(dollars(claimed), account, dollars(credit));
          return new Result(new Claimed(account, claimed, credit), text);
        });
  }

  private static BigInteger claimAll(Operation operation, Address account) {
    RewardCalls calls = calls(operation.chain());
    BigInteger sum = BigInteger.ZERO;
    for (Distributor distributor : calls.distributors()) {
      sum = sum.add(claimFrom(operation, calls, distributor, account));
    }
    return sum;
  }

  /** A proof holds for one root, and a new root may take effect before the claim is mined. */
  private static BigInteger claimFrom(
      Operation operation, RewardCalls calls, Distributor distributor, Address account) {
    Bytes32 root = distributor.claimableRoot();
    try {
      return claimOnce(operation, calls, distributor, account);
    } catch (TxOutcome.TxFailed e) {
      if (isRootDue(distributor, root, operation.chain().nowS())) {
        operation.await(() -> !distributor.claimableRoot().equals(root));
      }
      if (distributor.claimableRoot().equals(root)) {
        throw e;
      }
      operation.progress("A new reward root has taken effect, so the claim is made again.");
      return claimOnce(operation, calls, distributor, account);
    }
  }

  /** A node may try a transaction at the next block's time, before any block shows the new root. */
  private static boolean isRootDue(Distributor distributor, Bytes32 current, long nowS) {
    return distributor
        .published(distributor.weeks().standing())
        .filter(next -> !next.root().root().equals(current))
        .filter(next -> next.claimableFromS() <= nowS + NEXT_BLOCK_MAX_S)
        .isPresent();
  }

  private static BigInteger claimOnce(
      Operation operation, RewardCalls calls, Distributor distributor, Address account) {
    AccountRewards rewards = AccountRewards.read(calls, distributor, account);
    if (rewards.claimable().signum() > 0) {
      String source = Statement.nameOf(distributor);
      operation.send(
          "claim-" + source,
          "Claiming %s from %s.".formatted(dollars(rewards.claimable()), source),
          id -> distributor.claim(id, account, rewards.ledger()));
    }
    return rewards.claimable();
  }

  @Command(name = "fund", description = "Give dollars for fee rewards. They cannot be taken back.")
  void fund(
      @Mixin WalletOptions options,
      @Parameters(paramLabel = "DOLLARS", description = "The amount.") String dollars) {
    BigInteger amount = Units.baseUnits(dollars);
    if (amount.signum() == 0) {
      throw new ConfigProblem("The amount must be more than 0.");
    }
    options.run(
        "rewards fund " + amount,
        operation -> {
          RewardCalls calls = calls(operation.chain());
          if (!operation.isDone("fund")) {
            new Vault(operation).ensureCredit(amount);
            operation.send("fund", "Paying " + dollars(amount) + ".", id -> calls.fund(id, amount));
          }
          return new Result(
              new Funded(calls.distributors().getFirst().address(), amount),
              "Added %s for fee rewards. It counts from this week's root on."
                  .formatted(dollars(amount)));
        });
  }
}
