package network.assay.contracts.cli.stake;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import network.assay.contracts.client.assay.DelegationCalls.Delegation;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Chain;

/**
 * An account's stake, in token base units.
 *
 * @param staked its own stake, without what is unbonding
 * @param delegated what others have delegated to it
 * @param free what new jobs can lock, of both
 * @param availableAt chain time from which unbonding stake can be withdrawn; 0 if there is none
 * @param delegation what the account has delegated to {@code provider}
 */
record StakeStatus(
    Address address,
    BigInteger staked,
    BigInteger delegated,
    BigInteger locked,
    BigInteger free,
    BigInteger unbonding,
    long availableAt,
    long chainTimeS,
    Optional<Address> provider,
    Optional<Delegation> delegation) {

  static StakeStatus read(Chain chain, Address account, Optional<Address> provider) {
    MoneyCalls.Stake own = chain.money().stake(account);
    return new StakeStatus(
        account,
        own.staked().subtract(own.unbonding()),
        chain.delegations().backing(account).delegated(),
        own.locked(),
        chain.money().freeStake(account),
        own.unbonding(),
        own.availableAt(),
        chain.nowS(),
        provider,
        provider.map(to -> chain.delegations().delegation(to, account)));
  }

  String text() {
    if (delegation.isPresent()) {
      Delegation position = delegation.get();
      return "address    %s%nprovider   %s%ndelegated  %s%nunbonding  %s"
          .formatted(
              address,
              provider.orElseThrow(),
              dollars(position.amount()),
              unbonding(position.unbonding(), position.availableAt()));
    }
    return """
    address    %s
    staked     %s
    delegated  %s by others
    locked     %s for jobs and bonds
    free       %s for new jobs
    unbonding  %s\
    """
        .formatted(
            address,
            dollars(staked),
            dollars(delegated),
            dollars(locked),
            dollars(free),
            unbonding(unbonding, availableAt));
  }

  private String unbonding(BigInteger amount, long fromS) {
    if (fromS == 0) {
      return dollars(amount);
    }
    return dollars(amount)
        + (fromS <= chainTimeS
            ? "; run assay stake withdraw"
            : "; withdrawals start at " + Instant.ofEpochSecond(fromS));
  }
}
