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
/// @dev `shown` and `jobRecord` are the encoded job record, which the settlement checks and decodes (`disputedJob`).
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
        DisputedJob memory job = _enterDispute(shown);
        return _challenge(shown, job, msg.sender, _challengeBond(job.price), note);
    }

    function dissent(bytes calldata shown, bytes calldata signature) external {
        DisputedJob memory job = _enterDispute(shown);
        if (!_paysProvider(job.code)) revert VerdictPaysNothing(job.jobId, job.code);
        if (!mayDissent(job.jobId)) revert AlreadyChallenged(job.jobId);
        address member = ECDSA.recoverCalldata(hashVote(job.jobId, 0, PackedVerdicts.FRAUD, 0, 0), signature);
        IOracleCommittee oracles = IOracleCommittee(committee);
        if (!oracles.isSeated(job.epoch, member) || oracles.isRemoved(member)) revert NotInCommittee(member);
        _challenge(shown, job, member, 0, signature[:0]);
    }

    function mayDissent(uint64 jobId) public view returns (bool) {
        return _cases[jobId].number == 0;
    }

    function drawPanel(bytes calldata shown, bytes calldata header) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage appeal = _requireOpenCase(job);
        uint40 deadline = _drawDeadline(appeal);
        if (block.timestamp > deadline) revert DeadlinePassed(block.timestamp, deadline);
        appeal.panel = IPanelDraw(panelDraw).draw(shown, header);
        if (appeal.panel != Panel.NAMED) return;
        (uint256 eligible, uint256 quorum) = _useNamedPanel(appeal, job.epoch);
        // No quorum is possible, so the case can be closed at once. Panel generation 0 is empty, so no member is
        // penalised.
        if (eligible < quorum) (appeal.generation, appeal.voteUntil) = (0, uint40(block.timestamp) - 1);
    }

    function vote(
        bytes calldata shown,
        uint8 code,
        uint96 paid,
        bytes32 reasonHash,
        uint256 bitmask,
        bytes calldata signatures
    ) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage appeal = _requireOpenCase(job);
        if (block.timestamp > appeal.voteUntil) revert DeadlinePassed(block.timestamp, appeal.voteUntil);
        _requireAllowed(job, code, paid);
        address[] memory members = _membersOf(job.jobId, appeal);
        _recordVoters(job.jobId, appeal, members, code, paid, reasonHash, bitmask, signatures);
        if (code != ABSTAIN) _tally(shown, job, code, paid, uint32(bitmask), _quorumOf(members.length));
    }

    function closeCase(bytes calldata shown) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        Case storage appeal = _cases[job.jobId];
        if (!appeal.open) revert NoCaseOpen(job.jobId);
        bool awaitsDraw = appeal.panel == Panel.AWAITED;
        uint40 deadline = awaitsDraw ? _drawDeadline(appeal) : appeal.voteUntil;
        if (block.timestamp <= deadline) revert DeadlineNotPassed(block.timestamp, deadline);
        emit PanelSilent(job.jobId, appeal.number);
        address[] memory members = awaitsDraw ? new address[](0) : _membersOf(job.jobId, appeal);
        _endCase(job.jobId, _outcomeWithoutRuling(_disputes[job.jobId], members.length));
        _penaliseNonVoters(job.jobId, appeal, members);
        // If `expireDispute` has already ended the dispute, there is nothing to resolve at the settlement.
        if (job.state == JobState.DISPUTED) _upholdIfNothingOpen(shown, job);
    }

    function settleBond(uint64 jobId, uint32 number) external {
        Challenge storage stored = _challenges[jobId][number];
        if (stored.bond == 0) revert NoBondToSettle(jobId, number);
        BondOutcome outcome = _challenges[jobId][stored.first].outcome;
        if (outcome == BondOutcome.PENDING) revert StillDisputed(jobId);
        _settleBond(jobId, stored, outcome);
    }

    function _challenge(
        bytes calldata jobRecord,
        DisputedJob memory job,
        address challenger,
        uint96 bond,
        bytes calldata note
    ) private returns (uint32 number) {
        Case storage appeal = _cases[job.jobId];
        number = appeal.number + 1;
        uint32 first = appeal.open ? _joinCase(job, appeal) : _startCase(jobRecord, job, appeal, challenger);
        uint40 voteUntil = uint40(block.timestamp) + _params.voteWindowS;
        (appeal.challenger, appeal.bond, appeal.voteUntil, appeal.number) = (challenger, bond, voteUntil, number);
        address favoured = _paysProvider(job.code) ? job.provider : job.consumer;
        _challenges[job.jobId][number] = Challenge(challenger, bond, favoured, first, BondOutcome.PENDING);
        emit VerdictChallenged(job.jobId, number, challenger, bond, appeal.generation, voteUntil, note);
        if (bond != 0) _takeBond(challenger, bond);
        if (appeal.panel == Panel.NAMED) {
            (uint256 eligible, uint256 quorum) = _useNamedPanel(appeal, job.epoch);
            if (eligible < quorum) revert NoPanel(eligible, quorum);
        }
    }

    /// @return first the number of the challenge that opens the case
    function _startCase(bytes calldata jobRecord, DisputedJob memory job, Case storage appeal, address challenger)
        private
        returns (uint32 first)
    {
        Dispute storage dispute = _disputes[job.jobId];
        (dispute.challengeUntil, dispute.confirming, dispute.opposing) = (job.challengeUntil, 0, 0);
        (appeal.generation, appeal.excluded, appeal.voted, appeal.open) = (generation, 0, 0, true);
        appeal.panel = panelDraw == address(0) ? Panel.NAMED : IPanelDraw(panelDraw).summon(jobRecord, challenger);
        return appeal.number + 1;
    }

    /// @dev Adds a challenge to the open case. Votes for the verdict and abstentions are discarded, because they were
    /// cast without the new challenger's note. Votes against the verdict are kept. Otherwise the party that the verdict
    /// favours could erase them by challenging.
    /// @return first the number of the challenge that opened the case
    function _joinCase(DisputedJob memory job, Case storage appeal) private returns (uint32 first) {
        Dispute storage dispute = _disputes[job.jobId];
        if (dispute.challengeUntil != job.challengeUntil) revert CaseOpen(job.jobId);
        dispute.confirming = 0;
        appeal.voted = dispute.opposing;
        return _challenges[job.jobId][appeal.number].first;
    }

    /// @dev Records which members of the appointed panel are in the job's committee and so may not vote. Returns the
    /// number of members that may vote, and the quorum.
    function _useNamedPanel(Case storage appeal, uint64 epoch) private returns (uint256 eligible, uint256 quorum) {
        (appeal.excluded, eligible, quorum) = _panelFor(appeal.generation, epoch);
    }

    function _recordVoters(
        uint64 jobId,
        Case storage appeal,
        address[] memory members,
        uint8 code,
        uint96 paid,
        bytes32 reasonHash,
        uint256 bitmask,
        bytes calldata signatures
    ) private {
        uint32 number = appeal.number;
        bytes32 digest = hashVote(jobId, number, code, paid, reasonHash);
        if (bitmask >> members.length != 0) revert NotMember(bitmask, members.length);
        uint256 offset = 0;
        for (uint256 k = 0; k < members.length; ++k) {
            if ((bitmask >> k) & 1 == 0) continue;
            address member = members[k];
            if ((appeal.excluded >> k) & 1 != 0) revert MemberOfTheCommittee(member);
            if ((appeal.voted >> k) & 1 != 0) revert AlreadyVoted(member);
            _requireMayVote(member, appeal.panel);
            uint256 from = offset;
            unchecked {
                offset += SIGNATURE_BYTES; // cannot overflow: a panel has at most 31 members
            }
            if (offset > signatures.length) revert WrongSignatureLength(signatures.length, offset);
            address signer = ECDSA.recoverCalldata(digest, signatures[from:offset]);
            if (signer != member) revert WrongSigner(k, signer, member);
            emit PanelVoted(jobId, number, member, code, paid, reasonHash);
        }
        if (signatures.length != offset) revert WrongSignatureLength(signatures.length, offset);
        appeal.voted |= uint32(bitmask);
    }

    /// @dev Counts the votes, and upholds or overturns the verdict if they complete a quorum.
    function _tally(
        bytes calldata jobRecord,
        DisputedJob memory job,
        uint8 code,
        uint96 paid,
        uint32 voters,
        uint256 quorum
    ) private {
        uint64 jobId = job.jobId;
        Dispute storage dispute = _disputes[jobId];
        uint32 number = _cases[jobId].number;
        if (code == job.code && paid == job.paid) {
            dispute.confirming |= voters;
            if (_countBits(dispute.confirming) < quorum) return;
            emit VerdictUpheld(jobId, number);
            _endCase(jobId, BondOutcome.FORFEITED);
            _upholdIfNothingOpen(jobRecord, job);
            return;
        }
        uint32 first = _challenges[jobId][number].first;
        bytes32 ruling = keccak256(abi.encode(jobId, first, code, paid));
        dispute.opposing |= voters;
        _votesFor[ruling] |= voters;
        if (_countBits(_votesFor[ruling]) < quorum) return;
        emit VerdictOverturned(jobId, number, code, paid);
        _overturn(jobRecord, job, code, paid, _challenges[jobId][first].challenger);
    }

    /// @dev Returns the outcome for the bonds of a case that reached no quorum. If the case has a panel, a full refund
    /// or a forfeit needs a majority of its members, so a minority can force neither.
    function _outcomeWithoutRuling(Dispute storage dispute, uint256 members) private view returns (BondOutcome) {
        if (members == 0 || _countBits(dispute.opposing) > members / 2) return BondOutcome.RETURNED;
        return _countBits(dispute.confirming) > members / 2 ? BondOutcome.FORFEITED : BondOutcome.CHARGED;
    }

    function _requireOpenCase(DisputedJob memory job) private view returns (Case storage appeal) {
        appeal = _cases[job.jobId];
        if (!appeal.open) revert NoCaseOpen(job.jobId);
        if (job.state != JobState.DISPUTED) revert NotDisputable(job.jobId);
    }

    /// @dev Returns the deadline for selecting the random panel, which leaves that panel at least half of the voting
    /// window.
    function _drawDeadline(Case storage appeal) private view returns (uint40) {
        return appeal.voteUntil - _params.voteWindowS / 2;
    }

    /// @dev A party must not gain by withholding evidence. So a verdict that pays the provider cannot be changed to an
    /// unpaid, no-fault verdict (NO_EVIDENCE or INCONCLUSIVE), and FRAUD cannot be changed to INCONCLUSIVE.
    function _requireAllowed(DisputedJob memory job, uint8 code, uint96 paid) private pure {
        if (code == ABSTAIN && paid == 0) return;
        bool allowed = PackedVerdicts.isKnownCode(code) && PackedVerdicts.isRightAmount(code, paid, job.price);
        if (_paysProvider(job.code)) {
            allowed = allowed && code != PackedVerdicts.NO_EVIDENCE && code != PackedVerdicts.INCONCLUSIVE;
        } else if (job.code == PackedVerdicts.FRAUD) {
            allowed = allowed && code != PackedVerdicts.INCONCLUSIVE;
        }
        if (!allowed) revert RulingNotAllowed(job.code, code, paid);
    }

    function _countBits(uint256 bits) private pure returns (uint256 count) {
        unchecked {
            for (; bits != 0; bits &= bits - 1) {
                ++count;
            }
        }
    }
}
