// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "./AssayTypes.sol";

/// @notice The role of a contract (module) that is authorised in addition to the original market and settlement.
enum StakeRole {
    NONE,
    MARKET, // may lock, unlock and penalise stake
    SETTLEMENT // may unlock and slash stake
}

/// @title Provider stake, delegation and slashing
/// @notice Holds each provider's own stake and the stake *delegated* to it. The *bond* is the most that can be *locked*
/// for the provider's jobs at one time. It is the own stake plus the delegated stake, which counts up to
/// DELEGATION_MULTIPLE times the own stake. Unbonding stake, own or delegated, does not count towards the bond. It can
/// be slashed until it is withdrawn, even after it has matured.
///
/// Slashing waterfall: bonded own stake is taken first, then unbonding own stake. Delegators pay the shortfall pro
/// rata, whether or not they are unbonding. If only dust remains in a delegators' pool, that dust is taken too. Stake
/// locked for other jobs is never taken. The victim gets at most half of the own stake taken, up to the caller's limit.
/// Half of the rest (rounded up) is burned. A challenger gets at most a quarter of that rest, up to
/// challengerRewardMax, and insurance gets the remainder. Delegators' losses are burned, so no party profits from
/// slashing them.
///
/// Delegators hold shares (SharePool) and can always undelegate. If an undelegation takes the bond below the locked
/// amount, new locks fail until enough existing locks are released. Delegators earn what `rewardDelegators` pays in. A
/// provider's commission is capped, and changes to it are delayed. A delegator that joins just before a reward shares
/// in it, but stays slashable for a full unbonding period.
///
/// Constructor: `StakeManager(address vault, address market, address settlement, address insurance, uint32
/// unbondingDelayMinS, address governor, uint96 challengerRewardMax, address[] markets)`. `markets` lists additional
/// markets that may lock stake from deployment.
interface IStakeManager {
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is not a market that may lock stake. `want` is the market set at deployment.
    error NotMarket(address got, address want);
    /// @notice The caller is not a Settlement contract. `want` is the Settlement set at deployment.
    error NotSettlement(address got, address want);
    /// @notice The caller is not an authorised market or settlement. In `retireModule`, the module was never added or
    /// is already retired.
    error NotMarketOrSettlement(address got);
    /// @notice The provider has too little free stake.
    error FreeStakeTooSmall(address provider, uint256 got, uint256 want);
    /// @notice A module tried to release more stake than is locked. This is a bug in the module.
    error LockTooSmall(address provider, uint256 got, uint256 want);
    /// @notice The account has no stake that is unbonding.
    error NothingUnbonding(address account);
    /// @notice The unbonding delay has not passed yet.
    error StillUnbonding(uint256 got, uint256 want);
    /// @notice The amount or number of shares is zero.
    error ZeroAmount();
    /// @notice The stake would exceed 96 bits.
    error StakeTooLarge(uint256 got, uint256 want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The module already has a role, or the requested role is NONE.
    error ModuleKnown(address module);
    /// @notice The delay is outside its bounds, in seconds.
    error DelayOutOfRange(uint256 got, uint256 min, uint256 max);
    /// @notice A rate in basis points exceeds its maximum, or an audit or detection rate is zero.
    error RateOutOfRange(uint256 got, uint256 max);
    /// @notice Delegations would exceed DELEGATION_MULTIPLE times the provider's own stake.
    error DelegationTooLarge(address provider, uint256 got, uint256 max);
    /// @notice The provider tried to delegate to itself. Use `stake` instead.
    error SelfDelegation(address provider);
    /// @notice The delegator has too few shares.
    error SharesTooFew(address provider, address delegator, uint256 got, uint256 want);
    /// @notice The provider has no delegators to reward.
    error NoDelegators(address provider);

    /// @notice A provider added stake. `staked` is its own stake after the deposit, including unbonding stake.
    event Staked(address indexed provider, uint96 amount, uint96 staked);
    event UnbondingRequested(address indexed provider, uint96 amount, uint40 availableAt);
    event UnbondingCancelled(address indexed provider, uint96 amount);
    /// @notice `amount` of unbonded stake was moved to the provider's vault credit.
    event Unstaked(address indexed provider, uint96 amount, uint96 staked);
    event StakeLocked(address indexed provider, uint96 amount, uint96 locked);
    event StakeUnlocked(address indexed provider, uint96 amount, uint96 locked);
    /// @notice `taken` was slashed from the provider and its delegators. It equals compensation + burned + insurance,
    /// plus any reward in ChallengerRewarded. `staked` is the remaining own stake. If delegators lose stake,
    /// DelegatorsSlashed is emitted first.
    event StakeSlashed(
        address indexed provider, uint96 taken, uint96 compensation, uint96 burned, uint96 insurance, uint96 staked
    );
    /// @notice `taken` was slashed from the delegators' pools. `delegated` is the remaining active stake, and `leaving`
    /// is the remaining unbonding stake.
    event DelegatorsSlashed(address indexed provider, uint96 taken, uint96 delegated, uint96 leaving);
    event ChallengerRewarded(address indexed provider, address indexed challenger, uint96 reward);
    /// @notice The accumulated slashed tokens were burned or credited to insurance.
    event SlashedFlushed(uint128 burned, uint128 insurance);
    event Delegated(address indexed provider, address indexed delegator, uint96 amount, uint128 shares);
    event UndelegationRequested(
        address indexed provider, address indexed delegator, uint128 shares, uint96 amount, uint40 availableAt
    );
    event Undelegated(address indexed provider, address indexed delegator, uint96 amount);
    event DelegatorsRewarded(address indexed provider, address indexed from, uint96 amount, uint96 commission);
    event CommissionAnnounced(address indexed provider, uint16 bps, uint40 from);
    event StakeModuleAdded(address indexed module, StakeRole role, uint40 activeFrom);
    event StakeModuleRetired(address indexed module);
    event UnbondingDelaySet(uint32 delayS);

    /// @notice Returns the vault that holds the staked tokens.
    function vault() external view returns (address);
    /// @notice Returns the market set at deployment, which is authorised permanently.
    function market() external view returns (address);
    /// @notice Returns the settlement set at deployment, which is authorised permanently.
    function settlement() external view returns (address);
    /// @notice Returns the account credited with slashed stake that is neither paid out nor burned.
    function insurance() external view returns (address);
    /// @notice Returns the account that may add and retire modules and set the unbonding delay.
    function governor() external view returns (address);
    /// @notice Returns the minimum seconds from an unbonding request to its withdrawal. The withdrawal time is rounded
    /// up to the end of an unbonding epoch. The delay must exceed the sum of any job's time windows. Otherwise a
    /// provider could withdraw its stake before a verdict.
    function unbondingDelayS() external view returns (uint32);
    /// @notice Returns the lower bound of `unbondingDelayS`. The upper bound is twice this value.
    function unbondingDelayMinS() external view returns (uint32);
    /// @notice Returns the length of an unbonding epoch in seconds: a third of `unbondingDelayMinS`, rounded up.
    function unbondingEpochS() external view returns (uint32);
    /// @notice Returns the maximum reward of a challenger, in token base units.
    function challengerRewardMax() external view returns (uint96);
    /// @notice Returns the limit on delegated stake, as a multiple of the provider's own stake.
    function DELEGATION_MULTIPLE() external view returns (uint256);
    /// @notice Returns the maximum commission, in basis points.
    function COMMISSION_BPS_MAX() external view returns (uint16);

    /// @notice Returns a provider's own stake and the amount locked for its jobs.
    /// @return staked own stake, including unbonding stake
    /// @return locked the amount locked for jobs
    /// @return unbonding own stake that is unbonding
    /// @return availableAt the earliest maturity (chain time) of the unbonding stake, possibly past; 0 if there is none
    function stakeOf(address provider)
        external
        view
        returns (uint96 staked, uint96 locked, uint96 unbonding, uint40 availableAt);

    /// @notice Returns bond − locked, or 0 if the bond has fallen below the locked amount, as after an undelegation.
    function freeStakeOf(address provider) external view returns (uint96);

    /// @notice Returns the stake that backs a provider.
    /// @return self own stake, excluding unbonding stake
    /// @return delegated delegated stake, excluding unbonding stake
    /// @return leaving the delegators' unbonding stake
    /// @return bond the most that may be locked in total
    function backingOf(address provider)
        external
        view
        returns (uint96 self, uint96 delegated, uint96 leaving, uint96 bond);

    /// @notice Returns a delegator's shares, their value, its unbonding amount, and the earliest maturity of that
    /// amount.
    function delegationOf(address provider, address delegator)
        external
        view
        returns (uint128 shares, uint96 amount, uint96 leaving, uint40 availableAt);

    /// @notice Returns a provider's current commission on delegator rewards, and the last announced rate and its start
    /// time.
    function commissionOf(address provider) external view returns (uint16 bps, uint16 nextBps, uint40 nextFrom);

    /// @notice Returns the bond that makes cheating unprofitable on any job priced up to `jobPriceMax`: 1.5 × price /
    /// (audit rate × detection rate), rounded up. `auditBps` is the share of jobs audited, and `detectionBps` is the
    /// share of audited frauds detected. One detection puts the whole bond at risk.
    /// @dev Reverts unless both rates are between 1 and 10,000.
    function standingBond(uint96 jobPriceMax, uint16 auditBps, uint16 detectionBps) external pure returns (uint256);

    /// @notice Returns the highest job price for which the provider's bond is at least `standingBond`.
    /// @dev Reverts unless both rates are between 1 and 10,000.
    function jobPriceMaxOf(address provider, uint16 auditBps, uint16 detectionBps) external view returns (uint256);

    /// @notice Returns the slashed amounts that `flushSlashed` will burn and credit to insurance.
    function slashedNotFlushed() external view returns (uint128 toBurn, uint128 toInsurance);

    /// @notice Returns an added module's role, activation time and retirement status. The first market and settlement
    /// are not in this list.
    function moduleOf(address module) external view returns (StakeRole role, uint40 activeFrom, bool retired);

    /// @notice Moves `amount` of the caller's vault credit to the caller's own stake. Anyone may call it.
    /// @dev Reverts if `amount` is zero or exceeds the credit, or the stake would exceed 96 bits.
    function stake(uint96 amount) external;

    /// @notice Stakes `amount` directly from `provider`'s wallet with the provider's EIP-3009 signature. Its nonce is
    /// the digest of StakeDeposit(provider, amount, salt) in this contract's domain. Anyone may submit it.
    /// @dev Reverts if `amount` is zero, the stake would exceed 96 bits, or the vault cannot collect the payment.
    function stakeWithAuthorization(address provider, uint96 amount, uint64 salt, Payment calldata payment) external;

    /// @notice Starts unbonding `amount` of the caller's own stake. It can be withdrawn from the end of the epoch that
    /// contains now + unbondingDelayS.
    /// @dev Reverts if `amount` is zero or exceeds the bonded own stake, or the remaining bond would not cover the
    /// locks.
    function requestUnbonding(uint96 amount) external;

    /// @notice Restakes all of the caller's own unbonding stake, matured or not. Reverts if there is none.
    function cancelUnbonding() external;

    /// @notice Moves the caller's own matured unbonding stake to its vault credit. Reverts if none has matured.
    function withdrawUnbonded() external;

    /// @notice Delegates `amount` of the caller's vault credit to a provider and returns the shares minted. Anyone but
    /// that provider may call it.
    /// @dev Reverts if `amount` buys no shares or exceeds the credit, or the total delegated would exceed
    /// DELEGATION_MULTIPLE × the provider's own stake.
    function delegate(address provider, uint96 amount) external returns (uint128 shares);

    /// @notice Redeems the caller's `shares` and starts unbonding their value, which stays slashable until it is
    /// withdrawn. The provider's locks never prevent this.
    /// @dev Reverts if the caller has too few shares, or `shares` or their value is zero.
    function undelegate(address provider, uint128 shares) external returns (uint96 amount);

    /// @notice Moves the caller's matured undelegated stake to its vault credit. Reverts if none has matured.
    function withdrawUndelegated(address provider) external returns (uint96 amount);

    /// @notice Pays `amount` of the caller's vault credit to a provider's delegators, less the commission, which is
    /// credited to the provider. Anyone may call it.
    /// @dev Reverts if `amount` is zero or exceeds the credit, or the provider has no delegators.
    function rewardDelegators(address provider, uint96 amount) external;

    /// @notice Sets the caller's commission, effective from now + unbondingDelayS. Reverts if `bps` >
    /// COMMISSION_BPS_MAX.
    function announceCommission(uint16 bps) external;

    /// @notice Grants a module a role from now + 2·unbondingDelayS, so that stakers can exit first. Only the governor
    /// may call it.
    /// @dev Reverts if `module` is the zero address or already has a role, or `role` is NONE.
    function addModule(address module, StakeRole role) external;

    /// @notice Permanently stops a module from locking stake. It can still unlock, penalise and slash as its role
    /// allows. Only the governor may call it.
    /// @dev Reverts if the module was not added or is already retired.
    function retireModule(address module) external;

    /// @notice Sets the delay for future unbonding requests. Existing requests keep their maturity. Only the governor
    /// may call it.
    /// @dev Reverts unless unbondingDelayMinS ≤ delayS ≤ 2·unbondingDelayMinS.
    function setUnbondingDelay(uint32 delayS) external;

    /// @notice Locks `amount` of a provider's free stake. Only an active market that is not retired may call it.
    /// @dev Reverts if the provider has too little free stake.
    function lock(address provider, uint96 amount) external;

    /// @notice Releases `amount` of a provider's locked stake. Only a market or a settlement may call it.
    /// @dev Reverts if less than `amount` is locked.
    function unlock(address provider, uint96 amount) external;

    /// @notice Releases a job's lock and takes up to min(locked, penalty). Only a market may call it. Half of the own
    /// stake taken (rounded up) is burned, and the rest goes to insurance. The consumer gets nothing, so that no
    /// consumer can profit from causing a penalty.
    /// @dev Reverts if the provider has less than `locked` locked.
    /// @return taken the total taken from the provider and its delegators
    /// @return insuranceAmount the amount that `flushSlashed` will credit to insurance
    function penalise(address provider, uint96 locked, uint96 penalty)
        external
        returns (uint96 taken, uint96 insuranceAmount);

    /// @notice Releases a job's lock and slashes up to `amount` for fraud. The provider's own stake is taken first,
    /// then delegated stake. Only a settlement may call it.
    /// @dev Reverts if the provider has less than `locked` locked.
    /// @param compensationMax the limit on the victim's compensation: at most the job's price and a fixed cap, which
    /// the settlement enforces
    /// @return taken the total taken from the provider and its delegators
    /// @return compensation the amount credited to the victim
    /// @return burnedAmount the amount that `flushSlashed` will burn
    /// @return insuranceAmount the amount that `flushSlashed` will credit to insurance, from own stake only
    function slash(address provider, uint96 locked, uint96 amount, address victim, uint96 compensationMax)
        external
        returns (uint96 taken, uint96 compensation, uint96 burnedAmount, uint96 insuranceAmount);

    /// @notice Does the same as `slash`, and rewards the challenger. Only a settlement may call it. The settlement
    /// passes the challenger that the court recorded, never an account that the transaction's sender chooses.
    /// @dev Reverts if the provider has less than `locked` locked.
    /// @return taken the total taken from the provider and its delegators
    /// @return compensation the amount credited to the victim
    /// @return burnedAmount the amount that `flushSlashed` will burn
    /// @return insuranceAmount the amount that `flushSlashed` will credit to insurance
    /// @return reward the amount credited to the challenger: at most rewardMax, challengerRewardMax, and a quarter of
    /// the own stake taken net of compensation
    function slashForChallenger(
        address provider,
        uint96 locked,
        uint96 amount,
        address victim,
        uint96 compensationMax,
        address challenger,
        uint96 rewardMax
    ) external returns (uint96 taken, uint96 compensation, uint96 burnedAmount, uint96 insuranceAmount, uint96 reward);

    /// @notice Burns, or credits to insurance, the tokens slashed since the last flush. Anyone may call it.
    /// @dev Reverts if there is nothing to flush.
    function flushSlashed() external;
}
