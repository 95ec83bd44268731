// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IFeeRouter} from "../interfaces/IFeeRouter.sol";
import {INetworkReports} from "../interfaces/INetworkReports.sol";
import {IRewardDistributor} from "../interfaces/IRewardDistributor.sol";
import {ISponsorPool} from "../interfaces/ISponsorPool.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Bps} from "../libraries/Bps.sol";
import {AuthorityUtils} from "@openzeppelin/contracts/access/manager/AuthorityUtils.sol";

/// @title SponsorPool: documented on its interface, ISponsorPool
contract SponsorPool is ISponsorPool {
    uint16 private constant BUDGET_BPS = 9_000;
    uint256 private constant AMOUNT_MIN = 1_000_000;
    uint256 private constant WEEKS_MAX = 520;
    uint256 private constant PROVIDERS_MAX = 64;

    address public immutable vault;
    address public immutable governor;
    address public immutable feeRouter;
    address public immutable reports;
    address public immutable rewards;
    address public immutable distributor;

    mapping(uint64 epoch => uint256) public feesOf;
    Sponsorship[] private _sponsorships;

    constructor(
        address vault_,
        address governor_,
        address feeRouter_,
        address reports_,
        address rewards_,
        address distributor_
    ) {
        if (
            vault_ == address(0) || governor_ == address(0) || feeRouter_ == address(0) || reports_ == address(0)
                || rewards_ == address(0) || distributor_ == address(0)
        ) revert ZeroAddress();
        vault = vault_;
        governor = governor_;
        feeRouter = feeRouter_;
        reports = reports_;
        rewards = rewards_;
        distributor = distributor_;
    }

    function sponsor(
        string calldata className,
        uint96 amount,
        uint64 firstWeek,
        uint16 weekCount,
        address[] calldata providers
    ) external returns (uint32 id) {
        uint64 week = currentEpoch();
        if (firstWeek < week) firstWeek = week;
        if (amount < AMOUNT_MIN) revert BudgetTooSmall(amount, AMOUNT_MIN);
        if (weekCount == 0 || weekCount > WEEKS_MAX) revert WrongWeekCount(weekCount, WEEKS_MAX);
        if (firstWeek - week > WEEKS_MAX) revert WrongWeekCount(firstWeek - week, WEEKS_MAX);
        if (providers.length > PROVIDERS_MAX) revert TooManyProviders(providers.length, PROVIDERS_MAX);
        if (!INetworkReports(reports).isClass(className)) revert UnknownClass(className);
        uint96 budget = Bps.down(amount, BUDGET_BPS);
        id = uint32(_sponsorships.length);
        _sponsorships.push(Sponsorship(msg.sender, budget, firstWeek, weekCount, className, providers));
        feesOf[week] += amount;
        emit Sponsored(id, msg.sender, className, budget, amount - budget);
        _collect(amount, budget);
    }

    function veto() external {
        if (msg.sender != governor) {
            (bool immediate,) =
                AuthorityUtils.canCallWithDelay(governor, msg.sender, rewards, IRewardDistributor.veto.selector);
            if (!immediate) revert MayNotVeto(msg.sender);
        }
        IRewardDistributor(distributor).veto();
    }

    function setPublisher(address publisher) external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        IRewardDistributor(distributor).setPublisher(publisher);
    }

    function count() external view returns (uint32) {
        return uint32(_sponsorships.length);
    }

    function sponsorshipAt(uint32 id) external view returns (Sponsorship memory) {
        return _sponsorships[id];
    }

    function currentEpoch() public view returns (uint64) {
        return IFeeRouter(feeRouter).currentEpoch();
    }

    function _collect(uint256 amount, uint256 budget) private {
        ITokenVault(vault).takeCredit(msg.sender, amount);
        ITokenVault(vault).giveCredit(feeRouter, amount - budget);
        ITokenVault(vault).giveCredit(address(this), budget);
        IRewardDistributor(distributor).fund(budget);
    }
}
