// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDisputeCourt} from "../interfaces/IDisputeCourt.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IPanelDraw, Panel} from "../interfaces/IPanelDraw.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {CourtBook} from "./CourtBook.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title The members of a panel: voting eligibility, deposits, and the penalty for not voting
abstract contract PanelSeats is CourtBook, IDisputeCourt {
    uint256 private constant MEMBERS_MAX = 31;

    struct Seat {
        uint96 deposit;
        uint40 answersUntil; // a former member's deposit stays locked until this time
        uint32 generation; // the latest generation of the appointed panel that included the member
        bool taken; // true once the deposit has reached panelDeposit, even if a penalty later reduces it
        uint40 penalisedAt; // time of the member's last penalty; also recorded for randomly drawn members
    }

    address public immutable committee;
    address public immutable governor;
    address public immutable panelDraw;

    uint32 public generation;
    mapping(uint32 generation => address[]) private _panels;
    mapping(address member => Seat) private _seats;

    constructor(Wiring memory wiring) CourtBook(wiring) {
        committee = wiring.committee;
        governor = wiring.governor;
        panelDraw = wiring.panelDraw;
    }

    function panelOf(uint32 generation_) external view returns (address[] memory) {
        return _panels[generation_];
    }

    function depositOf(address member) external view returns (uint96) {
        return _seats[member].deposit;
    }

    function panelFor(uint64 epoch) external view returns (uint256 eligible, uint256 quorum) {
        (, eligible, quorum) = _panelFor(generation, epoch);
    }

    function namePanel(address[] calldata members) external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        _namePanel(members);
    }

    function takeSeat(uint96 amount) external {
        Seat storage seat = _seats[msg.sender];
        seat.deposit += amount;
        if (seat.deposit >= _params.panelDeposit) seat.taken = true;
        emit Seated(msg.sender, amount, seat.deposit);
        ITokenVault(VAULT).takeCredit(msg.sender, amount);
    }

    function leaveSeat() external {
        Seat storage seat = _seats[msg.sender];
        uint96 amount = seat.deposit;
        if (amount == 0) revert NothingDeposited(msg.sender);
        uint256 until = seat.generation != 0 && seat.generation == generation ? type(uint256).max : seat.answersUntil;
        if (block.timestamp <= until) revert StillAnswerable(msg.sender, block.timestamp, until);
        (seat.deposit, seat.taken) = (0, false);
        emit Unseated(msg.sender, amount);
        ITokenVault(VAULT).giveCredit(msg.sender, amount);
    }

    function _namePanel(address[] memory members) internal {
        if (members.length > MEMBERS_MAX) revert WrongPanelSize(members.length, MEMBERS_MAX);
        _lockOutgoingDeposits();
        uint32 next = ++generation;
        for (uint256 k = 0; k < members.length; ++k) {
            Seat storage seat = _seats[members[k]];
            if (seat.generation == next) revert RepeatedMember(members[k]);
            seat.generation = next;
        }
        _panels[next] = members;
        emit PanelNamed(next, members);
    }

    /// @dev Penalises the panel members that did not vote, except those in the job's committee. A member that was
    /// already penalised since the case's voting window started is skipped too. Otherwise a challenger could multiply
    /// the cost of one outage by challenging many jobs.
    function _penaliseNonVoters(uint64 jobId, Case storage appeal, address[] memory members) internal {
        if (members.length == 0) return;
        uint40 openedAt = appeal.voteUntil - _params.voteWindowS;
        uint256 exempt = uint256(appeal.voted) | appeal.excluded;
        for (uint256 k = 0; k < members.length; ++k) {
            Seat storage seat = _seats[members[k]];
            if (seat.penalisedAt > openedAt) exempt |= 1 << k;
            if ((exempt >> k) & 1 != 0) continue;
            seat.penalisedAt = uint40(block.timestamp);
            if (appeal.panel == Panel.NAMED) _burnFromDeposit(members[k]);
        }
        if (appeal.panel == Panel.DRAWN) IPanelDraw(panelDraw).penalise(jobId, exempt, _params.panelPenalty);
    }

    /// @dev Counts the appointed panel's eligible voters. Members of the job's committee are excluded, because they
    /// must not review their own verdict.
    function _panelFor(uint32 generation_, uint64 epoch)
        internal
        view
        returns (uint32 excluded, uint256 eligible, uint256 quorum)
    {
        address[] storage members = _panels[generation_];
        for (uint256 k = 0; k < members.length; ++k) {
            address member = members[k];
            if (IOracleCommittee(committee).isSeated(epoch, member)) excluded |= uint32(1 << k);
            else if (_hasPaidDeposit(member)) ++eligible;
        }
        quorum = _quorumOf(members.length);
    }

    function _membersOf(uint64 jobId, Case storage appeal) internal view returns (address[] memory) {
        if (appeal.panel == Panel.AWAITED) revert AwaitsPanel(jobId);
        return appeal.panel == Panel.DRAWN ? IPanelDraw(panelDraw).membersOf(jobId) : _panels[appeal.generation];
    }

    /// @dev Reverts if the member may not vote. An appointed member must have paid its deposit to the court. A randomly
    /// drawn member is backed by its oracle stake instead, and must not have been removed or punished.
    function _requireMayVote(address member, Panel panel) internal view {
        if (panel == Panel.DRAWN) IPanelDraw(panelDraw).requireAble(member);
        else if (!_hasPaidDeposit(member)) revert NotSeated(member, _seats[member].deposit, _params.panelDeposit);
    }

    /// @dev Returns the votes needed for a ruling: more than two thirds of all members, including those that may not
    /// vote. Returns 1 for an empty panel.
    function _quorumOf(uint256 members) internal pure returns (uint256) {
        return 2 * members / 3 + 1;
    }

    /// @dev Keeps the deposits of the outgoing panel's members locked for one voting window plus the grace period.
    function _lockOutgoingDeposits() private {
        address[] storage members = _panels[generation];
        uint40 until = uint40(block.timestamp) + _params.voteWindowS + _params.graceS;
        for (uint256 k = 0; k < members.length; ++k) {
            _seats[members[k]].answersUntil = until;
        }
    }

    function _burnFromDeposit(address member) private {
        uint96 taken = uint96(Math.min(_seats[member].deposit, _params.panelPenalty));
        if (taken == 0) return;
        _seats[member].deposit -= taken;
        emit MemberPenalised(member, taken);
        ITokenVault(VAULT).burn(taken);
    }

    function _hasPaidDeposit(address member) private view returns (bool) {
        return _seats[member].taken || _params.panelDeposit == 0;
    }
}
