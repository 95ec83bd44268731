package network.assay.agent.app.check;

import java.math.BigInteger;
import network.assay.agent.app.trial.TrialCost;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.preflight.Finding;

/**
 * Checks that a trial's deposit is left once the agent has staked.
 *
 * @param payer the key that sends the agent's transactions
 * @param stake what that key stakes in all, in base units
 */
public record TrialFunds(Address payer, BigInteger stake) {
  Finding check(AssayContracts contracts) {
    var money = contracts.money();
    BigInteger unstaked = stake.subtract(money.stake(payer).staked()).max(BigInteger.ZERO);
    BigInteger held = money.tokenBalance(payer).add(money.credit(payer));
    BigInteger missing = unstaked.add(TrialCost.ADVISED_BALANCE).subtract(held);
    return missing.signum() > 0
        ? Finding.look(
            "tokens",
            "too few are left after staking for a trial's deposit",
            "send " + Units.dollars(missing) + " to " + payer)
        : Finding.good("tokens", "enough are left after staking for a trial's deposit");
  }
}
