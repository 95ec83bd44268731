// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {StakeRole} from "../interfaces/IStakeManager.sol";
import {StakeBook} from "./StakeBook.sol";

/// @title Access control for locking, unlocking and slashing stake
/// @dev The first market and settlement are authorised permanently. The governor adds later modules.
abstract contract StakeModules is StakeBook {
    struct Module {
        StakeRole role;
        uint40 activeFrom;
        bool retired;
    }

    mapping(address module => Module) private _modules;

    function moduleOf(address module) external view returns (StakeRole role, uint40 activeFrom, bool retired) {
        Module memory found = _modules[module];
        return (found.role, found.activeFrom, found.retired);
    }

    function addModule(address module, StakeRole role) external onlyGovernor {
        // Unbonding requested in this block matures within twice the delay, so stakers can exit before the module
        // becomes active.
        _addModule(module, role, uint40(block.timestamp) + 2 * unbondingDelayS);
    }

    function retireModule(address module) external onlyGovernor {
        Module storage found = _modules[module];
        if (found.role == StakeRole.NONE || found.retired) revert NotMarketOrSettlement(module);
        found.retired = true;
        emit StakeModuleRetired(module);
    }

    function setUnbondingDelay(uint32 delayS) external onlyGovernor {
        if (delayS < unbondingDelayMinS || delayS > 2 * unbondingDelayMinS) {
            revert DelayOutOfRange(delayS, unbondingDelayMinS, 2 * unbondingDelayMinS);
        }
        unbondingDelayS = delayS;
        emit UnbondingDelaySet(delayS);
    }

    function _addModule(address module, StakeRole role, uint40 activeFrom) internal {
        if (module == address(0)) revert ZeroAddress();
        if (role == StakeRole.NONE || _modules[module].role != StakeRole.NONE) revert ModuleKnown(module);
        _modules[module] = Module(role, activeFrom, false);
        emit StakeModuleAdded(module, role, activeFrom);
    }

    function _requireMarket(bool rejectRetired) internal view {
        if (msg.sender == market) return;
        Module memory found = _modules[msg.sender];
        if (!_hasActiveRole(found, StakeRole.MARKET) || (rejectRetired && found.retired)) {
            revert NotMarket(msg.sender, market);
        }
    }

    function _requireSettlement() internal view {
        if (msg.sender == settlement) return;
        if (!_hasActiveRole(_modules[msg.sender], StakeRole.SETTLEMENT)) revert NotSettlement(msg.sender, settlement);
    }

    function _requireMarketOrSettlement() internal view {
        if (msg.sender == settlement || msg.sender == market) return;
        Module memory found = _modules[msg.sender];
        if (!_hasActiveRole(found, StakeRole.MARKET) && !_hasActiveRole(found, StakeRole.SETTLEMENT)) {
            revert NotMarketOrSettlement(msg.sender);
        }
    }

    /// @dev Returns whether the module has `role` and is active. Retirement is ignored, because a retired module must
    /// still unlock and slash stake. Locks are kept for each provider, so this extends to those of other modules.
    function _hasActiveRole(Module memory found, StakeRole role) private view returns (bool) {
        return found.role == role && block.timestamp >= found.activeFrom;
    }
}
