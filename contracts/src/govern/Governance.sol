// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IGovernance} from "../interfaces/IGovernance.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IRewardDistributor} from "../interfaces/IRewardDistributor.sol";
import {AccessManager} from "@openzeppelin/contracts/access/manager/AccessManager.sol";
import {TimelockController} from "@openzeppelin/contracts/governance/TimelockController.sol";

/// @title Governance: documented on its interface, IGovernance
contract Governance is IGovernance {
    uint64 public constant ROTATOR_ROLE = 1;
    uint64 public constant EMERGENCY_ROLE = 2;

    address public immutable manager;
    address public immutable timelock;

    constructor(Params memory p) {
        if (p.timelockDelayS == 0 || p.rotationDelayS == 0) revert ZeroDelay();
        if (p.proposers.length == 0) revert NoProposer();
        if (p.committee == address(0) || p.rewards == address(0)) revert ZeroAddress();
        AccessManager access = new AccessManager(address(this));
        address[] memory anyone = new address[](1); // executor address(0): anyone may execute a ready proposal
        manager = address(access);
        timelock = address(new TimelockController(p.timelockDelayS, p.proposers, anyone, address(0)));
        uint64 admin = access.ADMIN_ROLE();
        access.grantRole(admin, timelock, 0);
        _configureRoles(access, p);
        access.renounceRole(admin, address(this));
        (bool isMember,) = access.hasRole(admin, address(this));
        if (isMember) revert StillAdmin(address(this));
    }

    function _configureRoles(AccessManager access, Params memory p) private {
        bytes4[] memory rotations = new bytes4[](2);
        rotations[0] = IOracleCommittee.rotate.selector;
        rotations[1] = IOracleCommittee.rotateScheme.selector;
        bytes4[] memory removals = new bytes4[](1);
        removals[0] = IOracleCommittee.removeKey.selector;
        bytes4[] memory vetoes = new bytes4[](1);
        vetoes[0] = IRewardDistributor.veto.selector;
        access.labelRole(ROTATOR_ROLE, "rotator");
        access.labelRole(EMERGENCY_ROLE, "emergency");
        access.setTargetFunctionRole(p.committee, rotations, ROTATOR_ROLE);
        access.setTargetFunctionRole(p.committee, removals, EMERGENCY_ROLE);
        // A veto cannot wait for the timelock, because a reward root becomes claimable before that delay ends.
        access.setTargetFunctionRole(p.rewards, vetoes, EMERGENCY_ROLE);
        access.setRoleGuardian(ROTATOR_ROLE, EMERGENCY_ROLE);
        // The timelock enforces its own delay, so its roles have no execution delay.
        access.grantRole(ROTATOR_ROLE, timelock, 0);
        access.grantRole(EMERGENCY_ROLE, timelock, 0);
        if (p.rotator != address(0)) access.grantRole(ROTATOR_ROLE, p.rotator, p.rotationDelayS);
        if (p.emergency != address(0)) access.grantRole(EMERGENCY_ROLE, p.emergency, 0);
    }
}
