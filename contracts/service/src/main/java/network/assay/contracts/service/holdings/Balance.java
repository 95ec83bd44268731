package network.assay.contracts.service.holdings;

import static network.assay.contracts.service.Amounts.dollars;
import static network.assay.contracts.service.Amounts.eth;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Chain;

/**
 * The result of {@code wallet balance}.
 *
 * @param total the wallet's dollars and all holdings
 * @param notSearched what the total may lack
 */
public record Balance(
    @JsonUnwrapped AccountBalance account,
    Optional<SessionEscrow> sessionEscrow,
    Optional<JobEscrow> jobEscrow,
    BigInteger total,
    List<Holding> holdings,
    List<String> notSearched,
    long chainTimeS) {
  private static final int READS_MAX = 3;

  /** Money that moves between two requests would be counted twice or missed, so it reads again. */
  public static Balance read(Holdings search) {
    Chain chain = search.chain();
    Address account = search.account();
    AccountBalance before = chain.balance(account);
    for (int reads = 1; ; reads++) {
      search.history().refresh();
      List<Holding> held = search.read();
      AccountBalance after = chain.balance(account);
      if (!after.equals(before)) {
        if (reads < READS_MAX) {
          before = after;
          continue;
        }
        search.history().addGap("payments during this command, so the total may be inexact.");
      }
      boolean isKnown = !search.history().hasFailed();
      return new Balance(
          after,
          Optional.of(SessionEscrow.of(held)).filter(sum -> isKnown || sum.amount().signum() > 0),
          Optional.of(JobEscrow.of(held)).filter(sum -> isKnown || sum.amount().signum() > 0),
          after.wallet().add(Holding.sum(held)),
          held,
          search.history().gaps(),
          chain.nowS());
    }
  }

  public String text() {
    return """
    address       %s
    wallet        %s
    gas           %s
    escrow        %s
                  %s
    withdrawable  %s
    pending       %s in challenge windows
    staked        %s
    total         %s, without gas and payments that wait at a deposit address%s\
    """
        .formatted(
            account.address(),
            dollars(account.wallet()),
            eth(account.gasWei()),
            sessionEscrow.map(SessionEscrow::text).orElse("not known"),
            jobEscrow.map(JobEscrow::text).orElse("not known"),
            dollars(account.withdrawable()),
            dollars(account.pending()),
            dollars(account.staked()),
            dollars(total),
            details(holdings, notSearched, chainTimeS));
  }

  public static String details(List<Holding> holdings, List<String> notSearched, long nowS) {
    StringBuilder text = new StringBuilder();
    if (!holdings.isEmpty()) {
      text.append("\n\nThe contracts hold ").append(dollars(Holding.sum(holdings))).append(':');
    }
    holdings.forEach(each -> text.append('\n').append(each.text(nowS)));
    notSearched.forEach(gap -> text.append("\nNot counted: ").append(gap));
    return text.toString();
  }
}
