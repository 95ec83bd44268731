// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {WorkCommit} from "../interfaces/AssayTypes.sol";
import {EntryOpening} from "../interfaces/IDisputeCourt.sol";
import {Bps} from "../libraries/Bps.sol";
import {AppealPanel} from "./AppealPanel.sol";
import {OpeningDemands} from "./OpeningDemands.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";

/// @title DisputeCourt: documented on its interface, IDisputeCourt
/// @dev To stay below the contract size limit, the court deploys OpeningDemands and forwards the opening-demand
/// functions to it by delegatecall.
contract DisputeCourt is AppealPanel {
    uint256 private constant DEMANDS_MAX_MAX = 16;

    address public immutable market;
    address public immutable devices;
    address private immutable DEMANDS;

    constructor(Wiring memory w, Params memory p, address[] memory panel) AppealPanel(w) {
        if (
            w.vault == address(0) || w.settlement == address(0) || w.market == address(0) || w.devices == address(0)
                || w.committee == address(0) || w.governor == address(0)
        ) revert ZeroAddress();
        _requireInRange("answerWindowS", p.answerWindowS, 1, type(uint32).max);
        _requireInRange("voteWindowS", p.voteWindowS, 1, type(uint32).max);
        _requireInRange("graceS", p.graceS, 1, type(uint32).max);
        _requireInRange("demandsMax", p.demandsMax, 1, DEMANDS_MAX_MAX);
        _requireInRange("demandBondMin", p.demandBondMin, 1, type(uint96).max);
        _requireInRange("challengeBondMin", p.challengeBondMin, 1, type(uint96).max);
        _requireInRange("forfeitBps", p.forfeitBps, 0, Bps.ONE / 2);
        // If panelDeposit is 0, a penalty is still allowed: randomly drawn members pay it from their oracle stake.
        if (p.panelDeposit > 0) _requireInRange("panelPenalty", p.panelPenalty, 0, p.panelDeposit);
        market = w.market;
        devices = w.devices;
        DEMANDS = address(new OpeningDemands(w));
        _params = p;
        _namePanel(panel);
    }

    function vault() external view returns (address) {
        return VAULT;
    }

    function settlement() external view returns (address) {
        return SETTLEMENT;
    }

    function params() external view returns (Params memory) {
        return _params;
    }

    function disputeOf(uint64 jobId) external view returns (uint8 demands, uint8 open, bool ended) {
        Dispute storage dispute = _disputes[jobId];
        return (dispute.demands, dispute.openDemands, dispute.ended);
    }

    function bondsOf(uint64 jobId, uint96 price) external view returns (uint96 demandBond, uint96 challengeBond) {
        return (_demandBond(_disputes[jobId].demands, price), _challengeBond(price));
    }

    function demandOf(uint64 jobId, uint8 number) external view returns (Demand memory) {
        return _demands[jobId][number];
    }

    function demandOpening(bytes calldata, WorkCommit calldata, bytes calldata, uint32, uint32, uint32)
        external
        returns (uint8 number)
    {
        return abi.decode(_forward(), (uint8));
    }

    function answerOpening(bytes calldata, uint8, WorkCommit calldata, EntryOpening calldata) external {
        _forward();
    }

    function closeSilent(bytes calldata, uint8) external {
        _forward();
    }

    function proveWrongEntry(
        bytes calldata,
        WorkCommit calldata,
        bytes calldata,
        uint32,
        uint32,
        uint32,
        EntryOpening calldata
    ) external {
        _forward();
    }

    function returnBond(bytes calldata, uint8) external {
        _forward();
    }

    function _forward() private returns (bytes memory) {
        return Address.functionDelegateCall(DEMANDS, msg.data);
    }

    function _requireInRange(string memory what, uint256 got, uint256 min, uint256 max) private pure {
        if (got < min || got > max) revert ParamOutOfRange(what, got, min, max);
    }
}
