// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ITokenVault, ModuleState} from "../interfaces/ITokenVault.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title The vault's module registry, ledgers and credits
abstract contract VaultModules is ITokenVault {
    /// @dev Packed into one slot, so checking that the caller is a module needs no extra storage read.
    struct Ledger {
        uint192 amount;
        uint40 activeFrom; // 0 if the address is not a module
        bool retired;
    }

    address public immutable token;
    address public immutable governor;
    uint32 public immutable moduleDelayS;

    /// @dev Stores each account's credit plus one, or 0 for an account that never had any. The slot thus stays nonzero
    /// after a full withdrawal. Otherwise the next payout would pay for a new slot, which costs about 110,000 gas under
    /// EIP-8037.
    mapping(address account => uint256) private _credits;
    uint256 public burned;
    mapping(address module => Ledger) private _ledgers;

    constructor(address token_, address governor_, uint32 moduleDelayS_) {
        if (token_ == address(0) || governor_ == address(0)) revert ZeroAddress();
        token = token_;
        governor = governor_;
        moduleDelayS = moduleDelayS_;
    }

    function creditOf(address account) public view returns (uint256) {
        uint256 word = _credits[account];
        unchecked {
            return word == 0 ? 0 : word - 1;
        }
    }

    function ledgerOf(address module) external view returns (uint256) {
        return _ledgers[module].amount;
    }

    function moduleOf(address module) external view returns (ModuleState state, uint40 activeFrom) {
        Ledger memory ledger = _ledgers[module];
        if (ledger.retired) return (ModuleState.RETIRED, ledger.activeFrom);
        if (ledger.activeFrom == 0) return (ModuleState.NONE, 0);
        return (block.timestamp < ledger.activeFrom ? ModuleState.PENDING : ModuleState.ACTIVE, ledger.activeFrom);
    }

    function addModule(address module) external {
        _requireGovernor();
        _register(module, uint40(block.timestamp) + moduleDelayS);
    }

    function retireModule(address module) external {
        _requireGovernor();
        Ledger storage ledger = _ledgers[module];
        if (ledger.activeFrom == 0) revert NotModule(module);
        if (ledger.retired) revert ModuleIsRetired(module);
        ledger.retired = true;
        emit ModuleRetired(module);
    }

    /// @dev The constructor registers the initial modules without a delay, because the vault holds no funds yet.
    function _register(address module, uint40 activeFrom) internal {
        if (module == address(0)) revert ZeroAddress();
        if (_ledgers[module].activeFrom != 0) revert ModuleKnown(module);
        _ledgers[module].activeFrom = activeFrom;
        emit ModuleAdded(module, activeFrom);
    }

    function _addCredit(address account, uint256 amount) internal {
        if (amount != 0) _credits[account] = creditOf(account) + amount + 1;
    }

    function _subtractCredit(address account, uint256 amount) internal {
        uint256 word = _credits[account];
        unchecked {
            if (word > amount) _credits[account] = word - amount;
            else if (amount != 0) revert CreditTooSmall(account, creditOf(account), amount);
        }
    }

    /// @dev Adds to the caller's ledger. Only an ACTIVE module may take another account's funds. A retired module may
    /// still take its own credit.
    function _addToCallerLedger(address account, uint256 amount) internal {
        Ledger memory ledger = _ledgers[msg.sender];
        if (ledger.retired && account != msg.sender) revert ModuleIsRetired(msg.sender);
        _requireStarted(msg.sender, ledger.activeFrom);
        ledger.amount += SafeCast.toUint192(amount);
        _ledgers[msg.sender] = ledger;
    }

    /// @dev A retired module may still spend its ledger, because jobs finish on the modules on which they started.
    function _subtractLedger(uint256 amount) internal {
        Ledger memory ledger = _ledgers[msg.sender];
        _requireStarted(msg.sender, ledger.activeFrom);
        if (ledger.amount < amount) revert LedgerTooSmall(msg.sender, ledger.amount, amount);
        ledger.amount -= uint192(amount);
        _ledgers[msg.sender] = ledger;
    }

    function _addToLedger(address to, uint256 amount) internal {
        Ledger memory ledger = _ledgers[to];
        _requireStarted(to, ledger.activeFrom);
        ledger.amount += uint192(amount); // fits, because it came from another ledger
        _ledgers[to] = ledger;
    }

    function _requireStarted(address module, uint40 activeFrom) private view {
        if (activeFrom == 0 || block.timestamp < activeFrom) revert NotModule(module);
    }

    function _requireGovernor() private view {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
    }
}
