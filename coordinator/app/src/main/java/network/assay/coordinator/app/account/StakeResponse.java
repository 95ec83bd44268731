package network.assay.coordinator.app.account;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.DelegationCalls;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Chain;
import org.jspecify.annotations.Nullable;

/** What an account must know before it changes its stake or a delegation. */
record StakeResponse(
    Address manager,
    @Schema(description = "The longest that unbonding takes") long unbondingMaxS,
    @Schema(description = "What the vault may take from the wallet") BigInteger allowance,
    @Schema(description = "Own stake that is not unbonding") BigInteger staked,
    @Schema(description = "The part of it that no job or bond locks") BigInteger unbondable,
    BigInteger unbonding,
    @Nullable DelegationResponse delegation) {
  record DelegationResponse(
      BigInteger providerStake,
      @Schema(description = "How much more the provider can take") BigInteger room,
      int commissionBps,
      @Schema(description = "The commission that the provider has announced") int nextCommissionBps,
      BigInteger shares,
      BigInteger amount,
      BigInteger unbonding,
      @Schema(description = "When the first part of it can be collected") long availableAtS) {}

  static StakeResponse read(Chain chain, Address account, Optional<Address> provider) {
    Address manager = chain.deployment().stake();
    ContractReader reader = new ContractReader(chain.rpc());
    MoneyCalls money = chain.money();
    MoneyCalls.Stake own = money.stake(account);
    BigInteger staked = own.staked().subtract(own.unbonding());
    return new StakeResponse(
        manager,
        reader.read(manager, StakeManagerAbi.unbondingDelayS())
            + reader.read(manager, StakeManagerAbi.unbondingEpochS()),
        money.allowance(account, chain.deployment().vault()),
        staked,
        staked.min(money.freeStake(account)),
        own.unbonding(),
        provider.map(to -> delegation(chain, account, to)).orElse(null));
  }

  private static DelegationResponse delegation(Chain chain, Address account, Address provider) {
    DelegationCalls.Backing backing = chain.delegations().backing(provider);
    DelegationCalls.Delegation held = chain.delegations().delegation(provider, account);
    var commission =
        new ContractReader(chain.rpc())
            .read(chain.deployment().stake(), StakeManagerAbi.commissionOf(provider));
    return new DelegationResponse(
        backing.own(),
        backing.capacity().subtract(backing.delegated()).max(BigInteger.ZERO),
        commission.bps(),
        commission.nextBps(),
        held.shares(),
        held.amount(),
        held.unbonding(),
        held.availableAt());
  }
}
