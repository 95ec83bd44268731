// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IRewardDistributor} from "../../src/interfaces/IRewardDistributor.sol";
import {ReportWorld} from "../ReportWorld.sol";
import {Test} from "../Test.sol";

/// @title A provider that buys its own jobs and sponsors its own sensors, with a quorum that signs any root for it
/// @dev The emission is the highest that the distributor allows, and a generous treasury funds it.
contract SelfDealer is ReportWorld {
    /// @dev The volume of the world's offer.
    uint256 private constant JOBS_MAX = 10;

    uint256 private _jobs;
    uint256 public wealthAtStart;
    /// @notice Fees of jobs and sponsorships.
    uint256 public feesPaid;

    constructor() {
        setUp();
        _fundCredit(stranger.addr, 1_000e6);
        vm.prank(stranger.addr);
        rewards.fund(1_000e6);
        wealthAtStart = wealth();
    }

    function buyOwnJob() external {
        if (_jobs == JOBS_MAX) return;
        _jobs += 1;
        _settled(OK, PRICE);
        _passFinality();
        _claim(provider.addr);
        _claim(consumer.addr);
        // The world's settlement credits its fees to `treasury`, which stands for the router here.
        _claim(treasury);
        vm.prank(treasury);
        vault.withdraw(address(0xdead), FEE);
        _fundCredit(address(router), FEE);
        feesPaid += FEE;
    }

    function sponsorOwnSensors(uint96 amount) external {
        amount = uint96(bound(amount, 1e6, 10e6));
        if (vault.creditOf(consumer.addr) < amount + JOBS_MAX * AMOUNT) return;
        vm.prank(consumer.addr);
        pool.sponsor("weather", amount, 0, 1, new address[](0));
        feesPaid += amount / 10;
    }

    function route() external {
        if (vault.creditOf(address(router)) > 0) router.route();
    }

    /// @dev First tries a root above the bound, then takes all that the distributor allows.
    function takeRewards(bool fromSponsors, uint32 excess) external {
        skip(WEEK);
        IRewardDistributor distributor = fromSponsors ? sponsored : rewards;
        if (_take(distributor, distributor.funded() + 1 + excess)) return;
        if (_take(distributor, distributor.funded())) return;
        (, uint256 total) = distributor.currentRoot();
        _take(distributor, total); // counts the new weeks' fees
        skip(WEEK);
        if (!_take(distributor, distributor.emissionMax() + 1)) _take(distributor, distributor.emissionMax());
    }

    function publishAndClaim(IRewardDistributor distributor, uint256 amount) external {
        _publish(_root(distributor, provider.addr, amount, type(uint128).max));
        skip(VETO_S);
        if (amount > distributor.claimedOf(provider.addr)) {
            distributor.claim(provider.addr, amount, type(uint128).max, new bytes32[](0));
        }
    }

    function wealth() public view returns (uint256) {
        return vault.creditOf(provider.addr) + vault.creditOf(consumer.addr);
    }

    function claimed() external view returns (uint256, uint256) {
        return (rewards.totalClaimed(), sponsored.totalClaimed());
    }

    function _take(IRewardDistributor distributor, uint256 amount) private returns (bool) {
        try this.publishAndClaim(distributor, amount) {
            return true;
        } catch {
            return false;
        }
    }
}

/// @title What stays true of rewards (docs/design/evidence/INVARIANTS.md)
contract RewardInvariantsTest is Test {
    SelfDealer private dealer;

    function setUp() public {
        dealer = new SelfDealer();
        bytes4[] memory moves = new bytes4[](4);
        moves[0] = dealer.buyOwnJob.selector;
        moves[1] = dealer.sponsorOwnSensors.selector;
        moves[2] = dealer.route.selector;
        moves[3] = dealer.takeRewards.selector;
        targetContract(address(dealer));
        targetSelector(address(dealer), moves);
    }

    function invariant_selfDealingLosesATenthOfItsFees() public view {
        assertLe(dealer.wealth() + dealer.feesPaid() / 10, dealer.wealthAtStart());
    }

    function test_theDealerReachesTheBoundOfBothDistributors() public {
        dealer.buyOwnJob();
        dealer.sponsorOwnSensors(10e6);
        dealer.route();
        dealer.takeRewards(false, 0);
        dealer.takeRewards(true, 0);
        (uint256 fromFees, uint256 fromSponsors) = dealer.claimed();
        assertEq(fromFees, 1_125_000);
        assertEq(fromSponsors, 9e6);
        assertEq(dealer.wealthAtStart() - dealer.wealth(), 125_000);
    }
}
