// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceClearing, WindowUsage} from "../interfaces/IInferenceClearing.sol";
import {IInferenceMarket, InferenceSession, InferenceWindow} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IOracleStake} from "../interfaces/IOracleStake.sol";
import {IStakeManager} from "../interfaces/IStakeManager.sol";
import {InferenceBook} from "./InferenceBook.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title The part of the InferenceMarket's code that does not fit into the size limit of 24,576 bytes
/// @notice See IInferenceClearing.
/// @dev The market deploys this contract and runs it by delegatecall, so this contract must add no storage to
/// InferenceBook's. Called directly, it works on its own empty storage and is not a module of the vault.
contract InferenceClearing is InferenceBook, IInferenceClearing {
    uint256 private constant LISTED_MAX = 32;

    constructor(IInferenceMarket.Wiring memory wiring) InferenceBook(wiring) {}

    function fees() external view returns (uint16 oracleBps, uint16 coordinatorBps, uint96 penaltyMin) {
        return (_fees.oracleBps, _fees.coordinatorBps, _fees.penaltyMin);
    }

    function unclearedOf(address provider) external view returns (bytes32[] memory ids) {
        Account storage account = _accounts[provider];
        ids = new bytes32[](Math.min(account.committed - account.cleared, LISTED_MAX));
        for (uint256 i = 0; i < ids.length; ++i) {
            ids[i] = _uncleared[provider][account.cleared + i];
        }
    }

    function certifiersOf(bytes32 window) external view returns (uint64 epoch, uint32 certifiers) {
        return (_windows[window].epoch, _windows[window].certifiers);
    }

    function isSettled(bytes32 session) external view returns (bool) {
        return _sessions[session].settled;
    }

    function coordinatorOf(address device) external view returns (address coordinator, bool named) {
        return (_coordinatorOf(device), _coordinators[device].payee != address(0));
    }

    function oracleFeesOf(uint64 epoch) external view returns (uint96) {
        return _oracleFees[epoch];
    }

    function bondOf(address provider) public view returns (uint96) {
        Account storage account = _accounts[provider];
        return account.bonded ? _bondOf(account) : 0;
    }

    function collectDebt(address provider) external {
        Account storage account = _accounts[provider];
        uint96 owed = _min(account.debt, bondOf(provider));
        bool fromFreeStake = IStakeManager(stake).freeStakeOf(provider) >= owed;
        // If the provider's own locked stake secures the debt, collection can wait for the provider's next pay.
        if (owed == 0 || (!fromFreeStake && _ownStakeOf(provider) >= owed)) revert NoDebtToCollect(provider);
        account.debt -= owed;
        if (fromFreeStake) IStakeManager(stake).lock(provider, owed);
        else account.collected += owed;
        (uint96 taken,) = IStakeManager(stake).penalise(provider, owed, owed);
        emit IInferenceMarket.DebtTakenFromBond(provider, taken);
    }

    function clear(WindowUsage[] calldata windows, uint256 bitmask, bytes calldata signatures) external {
        if (windows.length == 0) revert WrongClearance();
        uint40 epoch = _windows[windows[0].window].epoch;
        address provider = _providerOf(_windows[windows[0].window].device);
        IOracleCommittee(committee).verify(epoch, _digest(InferenceHash.ofCleared(windows)), bitmask, signatures);
        for (uint256 i = 0; i < windows.length; ++i) {
            WindowUsage calldata usage = windows[i];
            Window storage window = _dequeue(provider, usage.window);
            if (window.epoch != epoch) revert WrongClearance();
            emit WindowCleared(
                usage.window, window.device, _payOf(window), usage.inputTokens, usage.outputTokens, usage.busyS
            );
        }
    }

    function resolve(InferenceWindow calldata terms, bytes calldata charges, bool refund) external {
        _requireGovernor();
        _requireCharges(charges, terms.chargesHash);
        bytes32 id = _digest(InferenceHash.ofWindow(terms));
        address provider = _providerOf(terms.device);
        Window storage window = _dequeue(provider, id);
        _requireAfter(uint256(window.committedAt) + IOracleCommittee(committee).overlapS());
        if (!refund) {
            emit WindowCleared(id, terms.device, _payOf(window), 0, 0, 0);
            return;
        }
        window.phase = IInferenceMarket.Phase.CLOSED;
        _accounts[provider].windowsHeld -= 1;
        emit WindowRefunded(id, provider);
        for (uint256 offset = 0; offset < charges.length; offset += CHARGE_BYTES) {
            (bytes32 session, uint96 charge) = _chargeAt(charges, offset);
            uint96 amount = uint96(Math.saturatingSub(charge, _failedTotals[id][session]));
            window.held -= amount;
            emit ChargeRefunded(id, session, amount);
            _refund(_sessions[session].consumer, amount);
        }
    }

    function settle(
        InferenceSession calldata terms,
        bytes calldata closeSignature,
        uint96 total,
        bytes calldata finalSignature
    ) external {
        bytes32 id = _requireCloseRequest(terms, closeSignature);
        Session storage session = _sessions[id];
        if (session.settled) revert AlreadySettled(id);
        _requireNotAfter(_chargeableUntil(session));
        if (_signer(InferenceHash.ofFinal(id, total), finalSignature) != terms.device) {
            revert WrongFinalSignature(id);
        }
        uint96 refund = session.balance - _min(session.balance, total - _min(total, session.charged));
        session.balance -= refund;
        session.settled = true;
        // The session stays chargeable, so that the device need not commit its current window early.
        session.endsAt = uint40(Math.min(terms.expiry, block.timestamp + _params.holdS));
        emit SessionSettled(id, terms.consumer, total, refund, session.endsAt);
        _closeIfSpent(id, session);
        _refund(terms.consumer, refund);
    }

    function nameCoordinator(address device, address coordinator) external {
        if (device == address(0)) {
            _requireGovernor();
        } else {
            _requireProviderOrDevice(device);
            // Without this delay, a provider could make itself the fee's payee for one `open` without its coordinator
            // noticing.
            _requireAfter(uint256(_coordinators[device].namedAt) + _params.holdS);
        }
        _coordinators[device] = Coordinator(coordinator, uint40(block.timestamp));
        emit CoordinatorNamed(device, coordinator);
    }

    function payOracles(uint64 epoch) external {
        (,, address[] memory keys,) = IOracleCommittee(committee).committeeOf(epoch);
        uint96 count = 0;
        for (uint256 i = 0; i < keys.length; ++i) {
            if (!IOracleCommittee(committee).isRemoved(keys[i])) keys[count++] = keys[i];
        }
        // If every key was removed, the network gets the fees.
        if (count == 0) keys[count++] = feeReceiver;
        uint96 share = _oracleFees[epoch] / count;
        if (share == 0) revert NoOracleFees(epoch);
        _oracleFees[epoch] %= count;
        for (uint256 i = 0; i < count; ++i) {
            (address operator,,,,) = IOracleStake(oraclePay).bondOf(keys[i]);
            address payee = operator == address(0) ? keys[i] : operator;
            emit OracleFeesPaid(epoch, keys[i], payee, share);
            _credit(payee, share);
        }
    }

    function _dequeue(address provider, bytes32 id) private returns (Window storage) {
        uint40 number = _accounts[provider].cleared++;
        if (id == 0 || _uncleared[provider][number] != id) revert WrongClearance();
        delete _uncleared[provider][number];
        return _windows[id];
    }
}
