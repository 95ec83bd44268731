// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Offer, Order, Payment, Report, ShownJob, WorkCommit} from "../../src/interfaces/AssayTypes.sol";
import {VoucherClaim} from "../../src/interfaces/IRateMarket.sol";
import {RateWorld} from "../RateWorld.sol";
import {World} from "../World.sol";
import {Coalition} from "./Coalition.sol";

/// @title Searches for a coalition's profit on the job market and the metered market
/// @dev The coalition does no work for the honest consumer, who therefore signs no voucher, and oracles sign no pay.
/// For its own jobs it gets any verdict. Disputes and insurance have invariant tests of their own.
contract JobProfitTest is RateWorld, Coalition {
    bytes[] private _jobs;
    uint256 private _accepted;

    function setUp() public override(RateWorld, World) {
        RateWorld.setUp();
        _fundCredit(stranger.addr, 1_000e6);
        _expose(address(market));
        _expose(address(rate));
        _expose(address(settlement));
        _expose(address(stake));
    }

    function test_aCoalitionGainsNothing() public {
        uint256[2] memory sums;
        for (uint256 seed = 0; seed < _games(); ++seed) {
            vm.resetGasMetering();
            (uint256 sent, uint256 accepted) = this.play(seed);
            (sums[0], sums[1]) = (sums[0] + sent, sums[1] + accepted);
        }
        emit log_named_uint("calls", sums[0]);
        emit log_named_uint("accepted", sums[1]);
        assertGt(sums[1], sums[0] / 5, "too few calls reach the markets' rules");
    }

    function play(uint256 seed) external returns (uint256 sent, uint256 accepted) {
        uint256 start = vm.snapshotState();
        (int256 coalition, int256 victim) = (_coalitionFunds(), _fundsOf(consumer.addr));
        _playMoves(seed);
        _finish();
        assertFalse(_coalitionFunds() > coalition, string.concat("the coalition gains in game ", vm.toString(seed)));
        assertFalse(_fundsOf(consumer.addr) < victim, string.concat("the consumer loses in game ", vm.toString(seed)));
        (sent, accepted) = (calls, _accepted);
        vm.revertToState(start);
        vm.deleteStateSnapshot(start);
    }

    function _act() internal override {
        uint256 kind = _random(16);
        if (kind < 3 || _jobs.length == 0) return _random(2) == 0 ? _orderFixed() : _orderMetered();
        Job memory job = abi.decode(_jobs[_recent(_jobs.length)], (Job));
        if (kind < 5) skip([1, 61, 601, 1 days][_random(4)]);
        else if (kind < 8) _judge(job);
        else if (kind < 9) _try(provider.addr, address(settlement), abi.encodeCall(settlement.claim, (provider.addr)));
        else if (job.offer.unit == 0) _callFixed(job);
        else _callMetered(job);
    }

    function _orderFixed() private {
        (Order memory order, Offer memory offer, Account memory buyer) = (_order(), _offer(), _buyer());
        (order.consumer, offer.price) = (buyer.addr, _upTo(AMOUNT));
        Job memory job = _jobOf(order);
        _match(job, offer);
        _jobs.push(abi.encode(job));
        Payment memory payment = Payment(0, 0, signature(buyer.key, job.orderHash));
        _try(
            matcher.addr,
            address(market),
            _random(3) == 0
                ? abi.encodeCall(market.open, (order, payment, offer, _signOffer(device, offer)))
                : abi.encodeCall(market.openAccepted, (order, payment, offer, "input", _signAccept(job, "input")))
        );
    }

    function _orderMetered() private {
        (Order memory order, Account memory buyer) = (_unitOrder(), _buyer());
        order.consumer = buyer.addr;
        Metered memory made = _metered(order, _unitOffer(uint8(1 + _random(2))));
        cards[made.id] = made.card;
        _jobs.push(abi.encode(Job(made.id, order, made.offer, 0, 0, device, made.card)));
        Payment memory payment = Payment(0, 0, signature(buyer.key, rate.hashOrder(order)));
        _try(
            matcher.addr,
            address(rate),
            abi.encodeCall(rate.open, (order, payment, made.offer, "input", _acceptOf(made, device)))
        );
    }

    function _judge(Job memory job) private {
        uint8 code = job.order.consumer == consumer.addr
            ? [FAILED, FRAUD, NO_EVIDENCE, INCONCLUSIVE][_random(4)]
            : uint8(1 + _random(7));
        bool pays = code == OK || code == PARTIAL || code == CHECKPOINT;
        uint96 paid = job.offer.unit == 0 ? _upTo(job.offer.price) : _upTo(60) * UNIT_PRICE;
        bytes memory verdicts = _verdict(job.id, code, pays ? paid : 0);
        Report memory report = _report(1, verdicts);
        bytes memory signed = _quorum(settlement.hashReport(report), 7);
        _try(
            oracles[0].addr,
            address(settlement),
            abi.encodeCall(settlement.settle, (report, verdicts, _cards(verdicts), 7, signed))
        );
    }

    function _callFixed(Job memory job) private {
        uint256 kind = _random(8);
        WorkCommit memory work = _workCommit(job);
        bytes memory data;
        if (kind == 0) {
            data = abi.encodeCall(
                market.accept, (job.order, 1, job.offerHash, job.card, "input", _signAccept(job, "input"))
            );
        } else if (kind == 1) {
            data = abi.encodeCall(
                market.postCommit,
                (job.order, job.offerHash, job.card, work, signature(device.key, market.hashWorkCommit(work)))
            );
        } else if (kind == 2) {
            data = abi.encodeCall(market.fail, (job.id, job.card, "reason", _signFail(job, "reason")));
        } else if (kind == 3) {
            data = abi.encodeCall(market.cancel, (job.id, job.card));
        } else if (kind == 4) {
            data = abi.encodeCall(market.retry, (job.order, 1, job.offerHash, job.card));
        } else if (kind == 5) {
            data = abi.encodeCall(market.expire, (_shown(job)));
        } else if (kind == 6) {
            data = abi.encodeCall(market.releaseLocks, (_shown(job)));
        } else {
            data = abi.encodeCall(settlement.slash, (job.id, job.card, _outcome(job, FRAUD, 0)));
        }
        _try(_random(2) == 0 ? matcher.addr : stranger.addr, kind == 7 ? address(settlement) : address(market), data);
    }

    function _callMetered(Job memory job) private {
        uint256 kind = _random(6);
        uint96 amount = _upTo(1_000) * UNIT_PRICE;
        bytes memory voucher = signature(stranger.key, rate.hashVoucher(job.id, provider.addr, amount));
        bytes memory data;
        if (kind < 2) data = abi.encodeCall(rate.claim, (VoucherClaim(job.id, job.card, amount, voucher)));
        else if (kind == 2) data = abi.encodeCall(rate.topUp, (job.id, job.card, ESCROW, amount, 0, Payment(0, 0, "")));
        else if (kind == 3) data = abi.encodeCall(rate.stop, (job.id, job.card));
        else if (kind == 4) data = abi.encodeCall(rate.close, (_shown(job)));
        else data = abi.encodeCall(rate.releaseLocks, (_shown(job)));
        _try(_random(2) == 0 ? provider.addr : stranger.addr, address(rate), data);
    }

    /// @dev A job may pass an extension before its default outcome.
    function _finish() private {
        for (uint256 round = 0; round < 2; ++round) {
            skip(2 days);
            for (uint256 i = 0; i < _jobs.length; ++i) {
                Job memory job = abi.decode(_jobs[i], (Job));
                try market.expire(_shown(job)) {} catch {}
                try rate.close(_shown(job)) {} catch {}
                // An altered call may have funded the order without an offer.
                _fund(job, job.order.amount);
                try market.expire(_shown(job)) {} catch {}
            }
        }
        _claim(provider.addr);
        _claim(stranger.addr);
        _claim(consumer.addr);
    }

    function _send(address sender, address target, bytes memory data) internal override returns (bool accepted) {
        accepted = super._send(sender, target, data);
        if (accepted) ++_accepted;
    }

    function _meteredMarket() internal override(RateWorld, World) returns (address) {
        return RateWorld._meteredMarket();
    }

    function _buyer() private returns (Account memory) {
        return _random(2) == 0 ? consumer : stranger;
    }

    function _shown(Job memory job) private pure returns (ShownJob[] memory one) {
        one = new ShownJob[](1);
        one[0] = ShownJob(job.id, job.card);
    }
}
