package network.assay.contracts.cli.wallet;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.cli.wallet.MinterOptions.Change;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code assay wallet invite}. */
@Command(
    name = "invite",
    description = {
      "Print single-use codes for test dollars, as the team that mints them.",
      "Whoever holds a code can redeem it, without ETH. The codes are not stored."
    })
final class InviteCommand implements Runnable {
  /** So many fit into one transaction on every supported chain. */
  private static final int COUNT_MAX = 100;

  @Mixin private MinterOptions options = new MinterOptions();

  @Option(
      names = "--dollars",
      defaultValue = "100",
      description = "The worth of each, at most 10000. Default: ${DEFAULT-VALUE}.")
  private String dollars = "";

  @Option(
      names = "--count",
      defaultValue = "1",
      description = "How many, at most 100. Default: ${DEFAULT-VALUE}.")
  private int count;

  @Option(
      names = "--valid",
      paramLabel = "DURATION",
      defaultValue = "30d",
      description = "The time until they expire. Default: ${DEFAULT-VALUE}.")
  private String valid = "";

  @Option(
      names = "--cancel",
      paramLabel = "CODE",
      arity = "1..*",
      description = "Cancel these codes instead.")
  private List<String> cancelled = List.of();

  private record Invited(List<String> codes, BigInteger amount, long expiresAtS) {}

  @Override
  public void run() {
    if (cancelled.size() > COUNT_MAX) {
      throw new ConfigProblem("--cancel takes at most " + COUNT_MAX + " codes.");
    }
    if (!cancelled.isEmpty()) {
      List<Address> addresses =
          cancelled.stream().map(code -> InvitationCode.parse(code).address()).toList();
      options.run("cancel-invitations", (chain, account) -> cancel(chain, account, addresses));
      return;
    }
    BigInteger amount = Amounts.parseDollars(dollars);
    long validS = Units.seconds(valid);
    if (amount.signum() == 0 || amount.compareTo(Faucet.DOLLARS_MAX) > 0) {
      throw new ConfigProblem(
          "--dollars must be above 0, and at most " + Amounts.dollars(Faucet.DOLLARS_MAX) + ".");
    }
    if (count < 1 || count > COUNT_MAX || validS == 0) {
      throw new ConfigProblem("--count must be from 1 to " + COUNT_MAX + ", and --valid above 0.");
    }
    options.run("invite", (chain, account) -> invite(chain, account, amount, validS));
  }

  private Change invite(Chain chain, Address account, BigInteger amount, long validS) {
    new Invitations(chain).requireMinter(account);
    List<InvitationCode> codes = Stream.generate(InvitationCode::random).limit(count).toList();
    List<Address> addresses = codes.stream().map(InvitationCode::address).toList();
    long expiresAtS = chain.nowS() + validS;
    List<String> texts = codes.stream().map(InvitationCode::text).toList();
    return new Change(
        "Each code gives %s until %s, with: assay wallet redeem CODE"
            .formatted(Amounts.dollars(amount), Instant.ofEpochSecond(expiresAtS)),
        List.of(TeamDollarAbi.invite(addresses, amount, expiresAtS)),
        new Result(new Invited(texts, amount, expiresAtS), String.join("\n", texts)));
  }

  private static Change cancel(Chain chain, Address account, List<Address> addresses) {
    Invitations invitations = new Invitations(chain);
    invitations.requireMinter(account);
    List<Address> valid =
        addresses.stream().distinct().filter(each -> invitations.worth(each).signum() > 0).toList();
    return new Change(
        "Cancelling the invitations.",
        valid.isEmpty() ? List.of() : List.of(TeamDollarAbi.invite(valid, BigInteger.ZERO, 0)),
        new Result(
            Map.of("cancelled", valid.size()),
            "Cancelled %d of %d codes. The others were used, expired or unknown."
                .formatted(valid.size(), addresses.size())));
  }
}
