// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {OracleBonds} from "./OracleBonds.sol";

/// @title Shares fees among oracles in proportion to the reports that each signed
abstract contract OraclePay is OracleBonds {
    /// @dev One epoch's oracle keys and each key's payable points. A point is one accepted report that the key signed.
    struct EpochPoints {
        uint64 epoch;
        address[] keys;
        uint64[] points;
    }

    uint40 private _paidAt;
    mapping(uint64 epoch => mapping(uint256 quarter => uint256)) private _paidPoints; // four keys, 64 bits each

    function payableFrom() public view returns (uint256) {
        return uint256(_paidAt) + PAY_PERIOD_S;
    }

    function paidPointsOf(uint64 epoch, uint256 index) public view returns (uint64) {
        return uint64(_paidPoints[epoch][index / 4] >> (64 * (index % 4)));
    }

    /// @dev Loops over at most eight epochs of at most 31 keys. Removed and punished keys forfeit their unpaid points.
    function pay() external {
        if (block.timestamp < payableFrom()) revert TooEarly(block.timestamp, payableFrom());
        _paidAt = uint40(block.timestamp);
        uint256 funds = ITokenVault(vault).creditOf(address(this));
        (EpochPoints[] memory shares, uint256 total) = _collectUnpaidPoints();
        if (total == 0 || funds < total) revert NothingToPay(funds, total);
        // The sum cannot exceed the funds, because every share is rounded down.
        ITokenVault(vault).takeCredit(address(this), _sum(shares, funds, total));
        for (uint256 i = 0; i < shares.length; ++i) {
            _payOut(shares[i], funds, total);
        }
    }

    function _payOut(EpochPoints memory share, uint256 funds, uint256 total) private {
        for (uint256 i = 0; i < share.keys.length; ++i) {
            uint256 amount = funds * share.points[i] / total;
            if (amount == 0) continue;
            address key = share.keys[i];
            address operator = _bonds[key].operator;
            if (operator == address(0)) operator = key; // an unregistered key is paid directly
            emit OraclePaid(share.epoch, key, operator, share.points[i], amount);
            ITokenVault(vault).giveCredit(operator, amount);
        }
    }

    function _collectUnpaidPoints() private returns (EpochPoints[] memory shares, uint256 total) {
        IOracleCommittee oracles = IOracleCommittee(committee);
        uint64 oldest = oracles.oldestEpoch();
        shares = new EpochPoints[](oracles.currentEpoch() - oldest + 1);
        for (uint256 i = 0; i < shares.length; ++i) {
            uint64 epoch = oldest + uint64(i);
            (,, address[] memory keys,) = oracles.committeeOf(epoch);
            shares[i] = EpochPoints(epoch, keys, oracles.pointsOf(epoch));
            total += _markEpochPaid(shares[i]);
        }
    }

    /// @dev Marks all of the epoch's points as paid, and reduces `share.points` to those payable in this call.
    function _markEpochPaid(EpochPoints memory share) private returns (uint256 total) {
        uint256 word = 0;
        for (uint256 i = 0; i < share.keys.length; ++i) {
            uint64 earned = share.points[i];
            share.points[i] = _mayEarn(share.keys[i]) ? earned - paidPointsOf(share.epoch, i) : 0;
            total += share.points[i];
            word |= uint256(earned) << (64 * (i % 4));
            if (i % 4 == 3 || i == share.keys.length - 1) {
                if (word != 0) _paidPoints[share.epoch][i / 4] = word;
                word = 0;
            }
        }
    }

    function _mayEarn(address key) private view returns (bool) {
        return !_bonds[key].punished && !IOracleCommittee(committee).isRemoved(key);
    }

    function _sum(EpochPoints[] memory shares, uint256 funds, uint256 total) private pure returns (uint256 sum) {
        for (uint256 i = 0; i < shares.length; ++i) {
            for (uint256 j = 0; j < shares[i].points.length; ++j) {
                sum += funds * shares[i].points[j] / total;
            }
        }
    }
}
