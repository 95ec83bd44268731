// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceMarket} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IStakeManager} from "../interfaces/IStakeManager.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Bps} from "../libraries/Bps.sol";
import {InferenceBook} from "./InferenceBook.sol";

/// @title The inference market's parameters, and each provider's bond, reserve and suspension
abstract contract InferenceAccounts is InferenceBook, IInferenceMarket {
    constructor(Wiring memory w, Params memory p, Fees memory f) InferenceBook(w) {
        if (
            w.vault == address(0) || w.stake == address(0) || w.devices == address(0) || w.committee == address(0)
                || w.feeReceiver == address(0) || w.oraclePay == address(0) || w.governor == address(0)
        ) revert ZeroAddress();
        _requireInRange("bond", p.bond, 1, type(uint96).max);
        _requireInRange("feeBps", p.feeBps, 0, Bps.ONE / 2);
        _requireInRange("oracleBps + coordinatorBps", uint256(f.oracleBps) + f.coordinatorBps, 0, Bps.ONE / 2);
        _requireInRange("penaltyMin", f.penaltyMin, 1, p.bond);
        _requireInRange("holdS", p.holdS, 1, type(uint32).max);
        _requireInRange("answerS", p.answerS, 1, type(uint32).max);
        _requireInRange("voteS", p.voteS, 1, type(uint32).max);
        _requireInRange("noticeS", p.noticeS, 1, type(uint32).max);
        // The committee in whose epoch a session opened must stay valid until its last response is judged.
        uint256 lifetimeS = uint256(p.sessionMaxS) + p.noticeS + p.holdS + p.answerS + p.voteS;
        _requireInRange(
            "sessionMaxS + noticeS + holdS + answerS + voteS", lifetimeS, 1, IOracleCommittee(w.committee).overlapS()
        );
        _params = p;
        _fees = f;
    }

    function params() external view returns (Params memory) {
        return _params;
    }

    function accountOf(address provider) external view returns (bool, uint96, uint96, uint96, uint32, uint40) {
        Account storage a = _accounts[provider];
        return (a.bonded, a.reserve, 0, a.debt, a.windowsHeld, a.suspendedUntil);
    }

    function join() external {
        Account storage account = _accounts[msg.sender];
        if (account.bonded) revert AlreadyBonded(msg.sender);
        _requireNotSuspended(msg.sender);
        account.bonded = true;
        account.collected = 0;
        emit ProviderJoined(msg.sender, _params.bond);
        IStakeManager(stake).lock(msg.sender, _params.bond);
    }

    function exit() external {
        Account storage account = _accounts[msg.sender];
        if (account.windowsHeld != 0) revert WindowsHeld(account.windowsHeld);
        _requireNotSuspended(msg.sender);
        (bool bonded, uint96 reserve) = (account.bonded, account.reserve);
        uint96 bond = _bondOf(account);
        uint96 owed = bonded ? _min(account.debt, bond) : 0;
        account.debt -= owed;
        account.bonded = false;
        account.reserve = 0;
        emit ProviderLeft(msg.sender, reserve);
        if (owed != 0) {
            (uint96 taken,) = IStakeManager(stake).penalise(msg.sender, bond, owed);
            emit DebtTakenFromBond(msg.sender, taken);
        } else if (bonded && bond != 0) {
            IStakeManager(stake).unlock(msg.sender, bond);
        }
        _credit(msg.sender, reserve);
    }

    function fundReserve(uint96 amount) external {
        Account storage account = _accounts[msg.sender];
        // Debt is repaid first, so a provider never has both debt and a reserve.
        uint96 burned = _min(amount, account.debt);
        account.debt -= burned;
        account.reserve += amount - burned;
        emit ReserveFunded(msg.sender, amount, burned);
        ITokenVault(vault).takeCredit(msg.sender, amount);
        _burn(burned);
    }

    function _suspend(address provider) internal {
        uint40 until = uint40(block.timestamp) + _params.suspensionS;
        _accounts[provider].suspendedUntil = until;
        emit ProviderSuspended(provider, until);
    }

    function _slash(address provider, bytes32 request) internal {
        _suspend(provider);
        if (!_accounts[provider].bonded) return;
        _accounts[provider].bonded = false;
        uint96 bond = _bondOf(_accounts[provider]);
        (uint96 taken,) = IStakeManager(stake).penalise(provider, bond, bond);
        emit BondSlashed(provider, request, taken);
    }

    function _requireNotSuspended(address provider) internal view {
        uint40 until = _accounts[provider].suspendedUntil;
        if (block.timestamp <= until) revert ProviderIsSuspended(provider, until);
    }

    function _requireBonded(address provider) internal view {
        if (!_accounts[provider].bonded) revert NotBonded(provider);
    }

    function _burn(uint96 amount) internal {
        if (amount != 0) ITokenVault(vault).burn(amount);
    }

    function _requireInRange(string memory what, uint256 got, uint256 min, uint256 max) internal pure {
        if (got < min || got > max) revert ParamOutOfRange(what, got, min, max);
    }
}
