// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {SharePool} from "./SharePool.sol";
import {StakeModules} from "./StakeModules.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title Stake locks and the slashing waterfall
abstract contract Slashing is StakeModules {
    using SharePool for SharePool.Pool;

    /// @dev Slashed tokens not yet burned or credited to insurance. Both totals share one storage slot, so a slash
    /// updates them with one write.
    struct Slashed {
        uint128 toBurn;
        uint128 toInsurance;
    }

    uint96 public immutable challengerRewardMax;

    Slashed private _slashed;

    function slashedNotFlushed() external view returns (uint128 toBurn, uint128 toInsurance) {
        return (_slashed.toBurn, _slashed.toInsurance);
    }

    function lock(address provider, uint96 amount) external {
        _requireMarket(true);
        Account storage account = _accounts[provider];
        (uint256 bond, uint256 locked) = (account.bond, account.locked);
        uint256 sum = locked + amount;
        if (sum > bond) revert FreeStakeTooSmall(provider, bond > locked ? bond - locked : 0, amount);
        account.locked = uint96(sum);
        emit StakeLocked(provider, amount, uint96(sum));
    }

    function unlock(address provider, uint96 amount) external {
        _requireMarketOrSettlement();
        Account memory account = _accounts[provider];
        _subtractLock(account, provider, amount);
        _accounts[provider] = account;
        emit StakeUnlocked(provider, amount, account.locked);
    }

    function penalise(address provider, uint96 locked, uint96 penalty)
        external
        returns (uint96 taken, uint96 insuranceAmount)
    {
        _requireMarket(false);
        Taken memory t = _take(provider, locked, uint96(Math.min(locked, penalty)));
        (,, insuranceAmount,) = _distribute(provider, t, address(0), 0, address(0), 0);
        taken = t.fromSelf + t.fromDelegators;
    }

    function slash(address provider, uint96 locked, uint96 amount, address victim, uint96 compensationMax)
        external
        returns (uint96 taken, uint96 compensation, uint96 burnedAmount, uint96 insuranceAmount)
    {
        _requireSettlement();
        Taken memory t = _take(provider, locked, amount);
        (compensation, burnedAmount, insuranceAmount,) =
            _distribute(provider, t, victim, compensationMax, address(0), 0);
        taken = t.fromSelf + t.fromDelegators;
    }

    function slashForChallenger(
        address provider,
        uint96 locked,
        uint96 amount,
        address victim,
        uint96 compensationMax,
        address challenger,
        uint96 rewardMax
    ) external returns (uint96 taken, uint96 compensation, uint96 burnedAmount, uint96 insuranceAmount, uint96 reward) {
        _requireSettlement();
        Taken memory t = _take(provider, locked, amount);
        (compensation, burnedAmount, insuranceAmount, reward) =
            _distribute(provider, t, victim, compensationMax, challenger, rewardMax);
        taken = t.fromSelf + t.fromDelegators;
    }

    function flushSlashed() external {
        Slashed memory pending = _slashed;
        if (pending.toBurn == 0 && pending.toInsurance == 0) revert ZeroAmount();
        delete _slashed;
        emit SlashedFlushed(pending.toBurn, pending.toInsurance);
        if (pending.toBurn > 0) ITokenVault(vault).burn(pending.toBurn);
        if (pending.toInsurance > 0) ITokenVault(vault).giveCredit(insurance, pending.toInsurance);
    }

    struct Taken {
        uint96 fromSelf;
        uint96 fromDelegators;
        uint96 staked; // remaining own stake, including unbonding stake
    }

    /// @dev Releases the job's lock and takes up to `amount`, except stake that is locked for other jobs. The
    /// provider's bonded own stake is taken first, then its unbonding own stake. Active and unbonding delegations pay
    /// the rest pro rata.
    function _take(address provider, uint96 locked, uint96 amount) private returns (Taken memory t) {
        Account memory account = _accounts[provider];
        _subtractLock(account, provider, locked);
        Balances memory balances;
        balances.self = _ownStakeOf(provider, account);
        if (account.unbonds) balances.unbonding = _unbonding[provider];
        if (account.hasDelegators) (balances.delegated, balances.leaving) = (_delegated[provider], _leaving[provider]);
        uint256 own = uint256(balances.self) + balances.unbonding.tokens;
        uint256 sum = own + balances.delegated.tokens + balances.leaving.tokens;
        uint256 taken = Math.min(amount, Math.saturatingSub(sum, account.locked));
        t.fromSelf = uint96(Math.min(taken, own));
        t.fromDelegators = uint96(taken) - t.fromSelf;
        if (t.fromDelegators > 0) t.fromDelegators = _slashDelegated(provider, balances, t.fromDelegators);
        _slashOwnStake(provider, account, balances, t.fromSelf);
        t.staked = balances.self + balances.unbonding.tokens;
    }

    /// @return taken `amount` plus any dust swept from the two pools
    function _slashDelegated(address provider, Balances memory balances, uint96 amount) private returns (uint96 taken) {
        uint256 sum = uint256(balances.delegated.tokens) + balances.leaving.tokens;
        uint96 fromLeaving = uint96(uint256(amount) * balances.leaving.tokens / sum);
        balances.delegated.cut(amount - fromLeaving);
        balances.leaving.cut(fromLeaving);
        taken = amount + balances.delegated.sweep() + balances.leaving.sweep();
        _delegated[provider] = balances.delegated;
        _leaving[provider] = balances.leaving;
        emit DelegatorsSlashed(provider, taken, balances.delegated.tokens, balances.leaving.tokens);
    }

    function _slashOwnStake(address provider, Account memory account, Balances memory balances, uint96 amount) private {
        // The own stake that must stay bonded to back the locks of other jobs.
        uint256 kept = Math.saturatingSub(account.locked, balances.delegated.tokens);
        uint96 fromBonded = uint96(Math.min(amount, Math.saturatingSub(balances.self, kept)));
        uint96 fromUnbonding = uint96(Math.min(amount - fromBonded, balances.unbonding.tokens));
        fromBonded = amount - fromUnbonding;
        if (fromUnbonding > 0) {
            balances.unbonding.cut(fromUnbonding);
            account.unbonds = balances.unbonding.tokens > 0;
            _unbonding[provider] = balances.unbonding;
        }
        balances.self -= fromBonded;
        _saveOwnStake(provider, account, balances.self);
    }

    /// @dev Distributes the slashed stake. Only the provider's own stake funds payouts. The victim gets at most half of
    /// the own stake taken, because the provider may control that account. Delegators' losses are burned, so no party
    /// profits from slashing them.
    function _distribute(
        address provider,
        Taken memory t,
        address victim,
        uint96 compensationMax,
        address challenger,
        uint96 rewardMax
    ) private returns (uint96 compensation, uint96 burnedAmount, uint96 insuranceAmount, uint96 reward) {
        compensation = uint96(Math.min(t.fromSelf / 2, compensationMax));
        uint96 rest = t.fromSelf - compensation;
        uint96 half = rest / 2;
        reward = uint96(Math.min(Math.min(rewardMax, challengerRewardMax), half / 2));
        insuranceAmount = half - reward;
        burnedAmount = rest - half + t.fromDelegators;
        Slashed memory pending = _slashed;
        pending.toBurn += burnedAmount;
        pending.toInsurance += insuranceAmount;
        _slashed = pending;
        uint96 taken = t.fromSelf + t.fromDelegators;
        emit StakeSlashed(provider, taken, compensation, burnedAmount, insuranceAmount, t.staked);
        if (compensation > 0) ITokenVault(vault).giveCredit(victim, compensation);
        if (reward > 0) {
            emit ChallengerRewarded(provider, challenger, reward);
            ITokenVault(vault).giveCredit(challenger, reward);
        }
    }

    function _subtractLock(Account memory account, address provider, uint96 amount) private pure {
        if (account.locked < amount) revert LockTooSmall(provider, account.locked, amount);
        account.locked -= amount;
    }
}
