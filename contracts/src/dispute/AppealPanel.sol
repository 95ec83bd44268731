// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState} from "../interfaces/AssayTypes.sol";
import {DisputedJob, IDisputable} from "../interfaces/IDisputable.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IPanelDraw, Panel} from "../interfaces/IPanelDraw.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {PanelSeats} from "./PanelSeats.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";

/// @title Appeals: a panel verifies the job again and votes
abstract contract AppealPanel is PanelSeats, EIP712 {
    uint8 private constant ABSTAIN = 0;
    uint256 private constant NOTE_BYTES_MAX = 512;
    uint256 private constant SIGNATURE_BYTES = 65;
    bytes32 private constant VOTE_TYPEHASH =
        keccak256("PanelVote(uint64 jobId,uint32 number,uint8 code,uint96 paid,bytes32 reasonHash)");

    /// @dev For each case and proposed new verdict, the bitmask of the panel members that voted for it.
    mapping(bytes32 caseAndRuling => uint32) private _votesFor;

    constructor(Wiring memory wiring) PanelSeats(wiring) EIP712(AssayHash.NAME, AssayHash.VERSION) {}

    function caseOf(uint64 jobId) external view returns (Case memory) {
        return _cases[jobId];
    }

    function challengeOf(uint64 jobId, uint32 number) external view returns (Challenge memory made) {
        made = _challenges[jobId][number];
        made.outcome = _challenges[jobId][made.first].outcome;
    }

    function hashVote(uint64 jobId, uint32 number, uint8 code, uint96 paid, bytes32 reasonHash)
        public
        view
        returns (bytes32)
    {
        return _hashTypedDataV4(keccak256(abi.encode(VOTE_TYPEHASH, jobId, number, code, paid, reasonHash)));
    }

    function challenge(bytes calldata shown, bytes calldata note) external returns (uint32 number) {
        if (note.length > NOTE_BYTES_MAX) revert NoteTooLong(note.length, NOTE_BYTES_MAX);
        DisputedJob memory found = _enter(shown);
        return _challenge(shown, found, msg.sender, _challengeBond(found.price), note);
    }

    function dissent(bytes calldata shown, bytes calldata signature) external {
        DisputedJob memory found = _enter(shown);
        if (!_pays(found.code)) revert VerdictPaysNothing(found.jobId, found.code);
        if (!mayDissent(found.jobId)) revert AlreadyChallenged(found.jobId);
        address member = ECDSA.recoverCalldata(hashVote(found.jobId, 0, PackedVerdicts.FRAUD, 0, 0), signature);
        IOracleCommittee oracles = IOracleCommittee(committee);
        if (!oracles.isSeated(found.epoch, member) || oracles.isRemoved(member)) revert NotInCommittee(member);
        _challenge(shown, found, member, 0, signature[:0]);
    }

    function mayDissent(uint64 jobId) public view returns (bool) {
        return _cases[jobId].number == 0;
    }

    function drawPanel(bytes calldata shown, bytes calldata header) external {
        DisputedJob memory found = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage open = _openCase(found);
        uint40 until = _drawUntil(open);
        if (block.timestamp > until) revert DeadlinePassed(block.timestamp, until);
        open.panel = IPanelDraw(panelDraw).draw(shown, header);
        if (open.panel != Panel.NAMED) return;
        (uint256 eligible, uint256 quorum) = _sitNamed(open, found.epoch);
        // No quorum is possible, so the case can be closed at once. Panel generation 0 is empty, so no member is
        // penalised.
        if (eligible < quorum) (open.generation, open.voteUntil) = (0, uint40(block.timestamp) - 1);
    }

    function vote(
        bytes calldata shown,
        uint8 code,
        uint96 paid,
        bytes32 reasonHash,
        uint256 bitmask,
        bytes calldata signatures
    ) external {
        DisputedJob memory found = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage open = _openCase(found);
        if (block.timestamp > open.voteUntil) revert DeadlinePassed(block.timestamp, open.voteUntil);
        _requireAllowed(found, code, paid);
        address[] memory members = _membersOf(found.jobId, open);
        _recordVoters(found.jobId, open, members, code, paid, reasonHash, bitmask, signatures);
        if (code != ABSTAIN) _tally(shown, found, code, paid, uint32(bitmask), _quorumOf(members.length));
    }

    function closeCase(bytes calldata shown) external {
        DisputedJob memory found = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage open = _cases[found.jobId];
        if (!open.open) revert NoCaseOpen(found.jobId);
        bool awaited = open.panel == Panel.AWAITED;
        uint40 until = awaited ? _drawUntil(open) : open.voteUntil;
        if (block.timestamp <= until) revert DeadlineNotPassed(block.timestamp, until);
        emit PanelSilent(found.jobId, open.number);
        address[] memory members = awaited ? new address[](0) : _membersOf(found.jobId, open);
        _endCase(found.jobId, _outcomeWithoutRuling(_disputes[found.jobId], members.length));
        _penaliseSilent(found.jobId, open, members);
        // If `expireDispute` has already ended the dispute, there is nothing to resolve at the settlement.
        if (found.state == JobState.DISPUTED) _leaveIfUndoubted(shown, found);
    }

    function settleBond(uint64 jobId, uint32 number) external {
        Challenge storage made = _challenges[jobId][number];
        if (made.bond == 0) revert NoBondToSettle(jobId, number);
        BondOutcome outcome = _challenges[jobId][made.first].outcome;
        if (outcome == BondOutcome.PENDING) revert StillDisputed(jobId);
        _settleBond(jobId, made, outcome);
    }

    function _challenge(
        bytes calldata shown,
        DisputedJob memory found,
        address challenger,
        uint96 bond,
        bytes calldata note
    ) private returns (uint32 number) {
        Case storage open = _cases[found.jobId];
        number = open.number + 1;
        uint32 first = open.open ? _join(found, open) : _begin(shown, found, open, challenger);
        uint40 voteUntil = uint40(block.timestamp) + _params.voteWindowS;
        (open.challenger, open.bond, open.voteUntil, open.number) = (challenger, bond, voteUntil, number);
        address favoured = _pays(found.code) ? found.provider : found.consumer;
        _challenges[found.jobId][number] = Challenge(challenger, bond, favoured, first, BondOutcome.PENDING);
        emit VerdictChallenged(found.jobId, number, challenger, bond, open.generation, voteUntil, note);
        if (bond != 0) _takeBond(challenger, bond);
        if (open.panel == Panel.NAMED) {
            (uint256 eligible, uint256 quorum) = _sitNamed(open, found.epoch);
            if (eligible < quorum) revert NoPanel(eligible, quorum);
        }
    }

    /// @return first the number of the challenge that opens the case
    function _begin(bytes calldata shown, DisputedJob memory found, Case storage open, address challenger)
        private
        returns (uint32 first)
    {
        Dispute storage dispute = _disputes[found.jobId];
        (dispute.challengeUntil, dispute.confirming, dispute.opposing) = (found.challengeUntil, 0, 0);
        (open.generation, open.excluded, open.voted, open.open) = (generation, 0, 0, true);
        open.panel = panelDraw == address(0) ? Panel.NAMED : IPanelDraw(panelDraw).summon(shown, challenger);
        return open.number + 1;
    }

    /// @dev Adds a challenge to the open case. Votes for the verdict are discarded, because they were cast without the
    /// new challenger's note. Votes against the verdict are kept. Otherwise the party that the verdict favours could
    /// erase them by challenging.
    /// @return first the number of the challenge that opened the case
    function _join(DisputedJob memory found, Case storage open) private returns (uint32 first) {
        Dispute storage dispute = _disputes[found.jobId];
        if (dispute.challengeUntil != found.challengeUntil) revert CaseOpen(found.jobId);
        dispute.confirming = 0;
        open.voted = dispute.opposing;
        return _challenges[found.jobId][open.number].first;
    }

    function _sitNamed(Case storage open, uint64 epoch) private returns (uint256 eligible, uint256 quorum) {
        (open.excluded, eligible, quorum) = _panelFor(open.generation, epoch);
    }

    function _recordVoters(
        uint64 jobId,
        Case storage open,
        address[] memory members,
        uint8 code,
        uint96 paid,
        bytes32 reasonHash,
        uint256 bitmask,
        bytes calldata signatures
    ) private {
        uint32 number = open.number;
        bytes32 digest = hashVote(jobId, number, code, paid, reasonHash);
        if (bitmask >> members.length != 0) revert NotMember(bitmask, members.length);
        uint256 used = 0;
        for (uint256 k = 0; k < members.length; ++k) {
            if ((bitmask >> k) & 1 == 0) continue;
            address member = members[k];
            if ((open.excluded >> k) & 1 != 0) revert MemberOfTheCommittee(member);
            if ((open.voted >> k) & 1 != 0) revert AlreadyVoted(member);
            _requireSeated(member, open.panel);
            uint256 from = used;
            unchecked {
                used += SIGNATURE_BYTES; // cannot overflow: a panel has at most 31 members
            }
            if (used > signatures.length) revert WrongSignatureLength(signatures.length, used);
            address signer = ECDSA.recoverCalldata(digest, signatures[from:used]);
            if (signer != member) revert WrongSigner(k, signer, member);
            emit PanelVoted(jobId, number, member, code, paid, reasonHash);
        }
        if (signatures.length != used) revert WrongSignatureLength(signatures.length, used);
        open.voted |= uint32(bitmask);
    }

    /// @dev Counts the votes, and upholds or overturns the verdict if they complete a quorum.
    function _tally(
        bytes calldata shown,
        DisputedJob memory found,
        uint8 code,
        uint96 paid,
        uint32 voters,
        uint256 quorum
    ) private {
        uint64 jobId = found.jobId;
        Dispute storage dispute = _disputes[jobId];
        uint32 number = _cases[jobId].number;
        if (code == found.code && paid == found.paid) {
            dispute.confirming |= voters;
            if (_countBits(dispute.confirming) < quorum) return;
            emit VerdictUpheld(jobId, number);
            _endCase(jobId, BondOutcome.FORFEITED);
            _leaveIfUndoubted(shown, found);
            return;
        }
        uint32 first = _challenges[jobId][number].first;
        bytes32 ruling = keccak256(abi.encode(jobId, first, code, paid));
        dispute.opposing |= voters;
        _votesFor[ruling] |= voters;
        if (_countBits(_votesFor[ruling]) < quorum) return;
        emit VerdictOverturned(jobId, number, code, paid);
        _overturn(shown, found, code, paid, _challenges[jobId][first].challenger);
    }

    /// @dev Returns the outcome for the bonds of a case that reached no quorum. If the case has a panel, a full refund
    /// or a forfeit needs a majority of its members, so a minority can force neither.
    function _outcomeWithoutRuling(Dispute storage dispute, uint256 members) private view returns (BondOutcome) {
        if (members == 0 || _countBits(dispute.opposing) > members / 2) return BondOutcome.RETURNED;
        return _countBits(dispute.confirming) > members / 2 ? BondOutcome.FORFEITED : BondOutcome.CHARGED;
    }

    function _openCase(DisputedJob memory found) private view returns (Case storage open) {
        open = _cases[found.jobId];
        if (!open.open) revert NoCaseOpen(found.jobId);
        if (found.state != JobState.DISPUTED) revert NotDisputable(found.jobId);
    }

    /// @dev Returns the deadline for selecting the random panel, which leaves that panel at least half of the voting
    /// window.
    function _drawUntil(Case storage open) private view returns (uint40) {
        return open.voteUntil - _params.voteWindowS / 2;
    }

    /// @dev A party must not gain by withholding evidence. So a verdict that pays the provider cannot be changed to an
    /// unpaid, no-fault verdict (NO_EVIDENCE or INCONCLUSIVE), and FRAUD cannot be changed to INCONCLUSIVE.
    function _requireAllowed(DisputedJob memory found, uint8 code, uint96 paid) private pure {
        if (code == ABSTAIN && paid == 0) return;
        bool allowed = PackedVerdicts.isKnownCode(code) && PackedVerdicts.isRightAmount(code, paid, found.price);
        if (_pays(found.code)) {
            allowed = allowed && code != PackedVerdicts.NO_EVIDENCE && code != PackedVerdicts.INCONCLUSIVE;
        } else if (found.code == PackedVerdicts.FRAUD) {
            allowed = allowed && code != PackedVerdicts.INCONCLUSIVE;
        }
        if (!allowed) revert RulingNotAllowed(found.code, code, paid);
    }

    function _countBits(uint256 bits) private pure returns (uint256 count) {
        unchecked {
            for (; bits != 0; bits &= bits - 1) {
                ++count;
            }
        }
    }
}
