// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {WorkCommit} from "./AssayTypes.sol";
import {Panel} from "./IPanelDraw.sol";

/// @notice One entry of a committed matrix product, with the Merkle proofs that link it to the WorkCommit's root
/// (docs/PROTOCOL.md, "Matrix work"). Paths run from the leaf upwards.
struct EntryOpening {
    bytes32 previousRoot; // the previous round's root, from which this round's seed is derived; 0 in round 0
    bytes32[] previousPath; // Merkle path to workRoot
    bytes32 roundRoot;
    bytes32[] roundPath; // Merkle path to workRoot
    bytes32 rowRoot;
    bytes32[] rowPath; // Merkle path to roundRoot
    bytes chunk; // 64 entries of the row, 4 bytes each
    bytes32[] chunkPath; // Merkle path to rowRoot
    bytes rowA; // packed operand row, proved against operandRoot; empty if the operands are derived from a seed
    bytes32[] pathA;
    bytes rowB;
    bytes32[] pathB;
}

/// @title Disputes of verdicts
/// @notice There are two ways to dispute a verdict. Both take a bond and must start within the challenge window. They
/// can run concurrently.
///
/// (a) *Opening demand.* Anyone may demand one entry of matrix work. The provider must submit the entry and its Merkle
/// proof by the deadline, or it loses. The contract recomputes the entry and decides in the same transaction. A
/// challenger that already has the opening of a wrong entry can prove fraud immediately, without a bond.
///
/// (b) *Appeal.* A panel verifies the job again and votes. It is drawn from the registered oracles outside the job's
/// committee (IPanelDraw). If there are too few, the *appointed panel* (`Panel.NAMED`) decides. Its members are set at
/// deployment or by the governor.
///
/// Without either panel, no appeal is possible. Members of the job's committee cannot vote. A ruling needs more than
/// 2/3 of the panel. Without a ruling, the original verdict stands, and members that did not vote are penalised but
/// stay on the panel.
///
/// A *case* is one appeal and its votes. A new challenge joins an open case, so one challenge cannot block another. A
/// panel is drawn only once per verdict, however often that verdict is challenged.
///
/// If the verdict pays the provider, the provider must produce the evidence, or the panel rules FRAUD. If the verdict
/// is FRAUD, the committee must produce it, or the panel rules NO_EVIDENCE.
///
/// The bond doubles with each demand on a job, so a challenger cannot flood a provider with demands. An accomplice of
/// the provider can raise the bond by making demands, but forfeits about as much as the next honest challenger has to
/// deposit. The consumer's first demand is exempt from the limit and costs the initial bond.
///
/// The parameter `shown` is the encoded job record, which the settlement checks and decodes (IDisputable.disputedJob).
///
/// Constructor: `DisputeCourt(Wiring wiring, Params params, address[] panel)`. `panel` is the initial appointed panel
/// and may be empty.
interface IDisputeCourt {
    struct Wiring {
        address vault;
        address settlement; // IDisputable
        address market; // a WorkCommit is signed in this contract's EIP-712 domain
        address devices;
        address committee;
        address governor;
        address panelDraw; // IPanelDraw; if 0, only the appointed panel decides appeals
    }

    /// @notice The court's parameters. They are immutable.
    struct Params {
        /// @dev Seconds that the provider has to answer an opening demand; > 0.
        uint32 answerWindowS;
        /// @dev Seconds for the panel to vote; > 0.
        uint32 voteWindowS;
        /// @dev Seconds from the last possible answer or vote deadline until `expireDispute` is possible. It must be
        /// positive, so that a party that missed its deadline cannot expire the dispute before the court rules.
        uint32 graceS;
        /// @dev Maximum number of opening demands per job, 1 to 16. The consumer's first demand is exempt from this
        /// limit.
        uint8 demandsMax;
        /// @dev A job's first demand bond is the greater of demandBondMin and demandBondBps (1/10,000) of the price.
        uint96 demandBondMin;
        uint32 demandBondBps;
        /// @dev A challenge bond is the greater of challengeBondMin and challengeBondBps of the price.
        uint96 challengeBondMin;
        uint32 challengeBondBps;
        /// @dev Share of a forfeited bond that is paid to the party that the verdict favours, at most half. The payment
        /// is capped at forfeitMax, and the rest of the bond is burned.
        uint32 forfeitBps;
        uint96 forfeitMax;
        /// @dev Maximum reward for a challenger whose challenge ends in a slash.
        uint96 rewardMax;
        /// @dev A member of the appointed panel must deposit panelDeposit once before it may vote (0: no deposit). Any
        /// member that fails to vote loses up to panelPenalty.
        uint96 panelDeposit;
        uint96 panelPenalty;
    }

    enum DemandStatus {
        NONE,
        OPEN,
        ANSWERED, // the entry was correct: the bond is forfeited
        WON, // the entry was wrong or was not opened in time: the bond is refunded
        RETURNED // the dispute ended another way: the bond is refunded
    }

    struct Demand {
        address challenger;
        uint96 bond;
        bytes32 commitHash; // digest of the device's WorkCommit
        uint40 answerUntil;
        uint32 round;
        uint32 i;
        uint32 j;
        DemandStatus status;
    }

    /// @notice What happens to the challengers' bonds when an appeal case ends.
    enum BondOutcome {
        PENDING,
        RETURNED, // refunded: the verdict was overturned, a majority voted against it, or no panel was formed
        CHARGED, // no majority for or against the verdict: a tenth is burned, and the rest is refunded
        FORFEITED // a quorum or a majority confirmed the verdict
    }

    struct Challenge {
        address challenger;
        uint96 bond; // 0 once the bond is settled
        address counterparty; // the party that the verdict favours
        uint32 first; // the number of the challenge that opened the case
        BondOutcome outcome;
    }

    /// @notice A job's latest appeal. `challenger`, `bond`, `voteUntil` and `number` come from its newest challenge.
    struct Case {
        address challenger;
        uint96 bond;
        uint40 voteUntil;
        uint32 number; // the challenge's number, counted from 1 for each job
        uint32 generation; // version of the appointed panel, which decides if no random panel can be drawn
        uint32 excluded; // bitmask of the appointed panel's members that are in the job's committee
        uint32 voted; // bitmask of the members that have voted
        bool open; // true from the first challenge until a ruling or `closeCase` ends the case
        Panel panel; // whether the panel is appointed, randomly drawn, or still to be drawn
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The job's state does not allow the call: it is not DISPUTED, or not REPORTED when a dispute starts.
    error NotDisputable(uint64 jobId);
    /// @notice The verdict's challenge window has closed.
    error WindowClosed(uint256 got, uint40 want);
    /// @notice A new verdict ended this job's dispute.
    error DisputeEnded(uint64 jobId);
    /// @notice The verdict pays the provider nothing, so `demandOpening`, `proveWrongEntry` and `dissent` do not apply.
    error VerdictPaysNothing(uint64 jobId, uint8 code);
    /// @notice The commitment is not for a matrix job: it has no seed or an invalid size.
    error NotMatrixWork(bytes32 seed, uint256 rows);
    /// @notice The WorkCommit belongs to another job.
    error WrongJob(uint64 got, uint64 want);
    /// @notice The WorkCommit is not signed by the job's device.
    error WrongDevice(address signer, uint40 got, uint40 want);
    /// @notice The round, row or column is out of range.
    error EntryOutOfRange(uint256 got, uint256 max);
    /// @notice The job has reached its limit of opening demands.
    error TooManyDemands(uint64 jobId, uint256 max);
    /// @notice The demand is not open.
    error WrongDemandStatus(uint64 jobId, uint8 number, DemandStatus got);
    /// @notice The demand is about another WorkCommit.
    error WrongCommit(bytes32 got, bytes32 want);
    /// @notice A Merkle proof is invalid. `what` names the proof that failed.
    error WrongPath(string what);
    /// @notice The chunk is not 256 bytes long.
    error WrongChunkBytes(uint256 got, uint256 want);
    /// @notice A packed operand row is not n/2 bytes long, where n is the matrix dimension.
    error WrongOperandBytes(uint256 got, uint256 want);
    /// @notice The committed entry is correct, so there is no fraud to prove.
    error EntryIsRight(int256 entry);
    /// @notice The deadline for this call has passed.
    error DeadlinePassed(uint256 got, uint40 want);
    /// @notice The deadline has not passed yet.
    error DeadlineNotPassed(uint256 got, uint40 want);
    /// @notice The bond cannot be released yet, because its dispute or appeal case has not ended.
    error StillDisputed(uint64 jobId);

    /// @notice Too few members are eligible to form a panel for this challenge.
    error NoPanel(uint256 eligible, uint256 want);
    /// @notice The case's random panel has not been selected yet. Call `drawPanel` first.
    error AwaitsPanel(uint64 jobId);
    /// @notice A case about an earlier verdict of this job is still open. Call `closeCase` first.
    error CaseOpen(uint64 jobId);
    /// @notice The job was already appealed, so a committee member can no longer appeal without a bond (`dissent`).
    error AlreadyChallenged(uint64 jobId);
    /// @notice The signer of a dissent is not in the job's committee, or was removed.
    error NotInCommittee(address got);
    /// @notice There is no such challenge, or its bond is already settled.
    error NoBondToSettle(uint64 jobId, uint32 number);
    /// @notice The job has no open case.
    error NoCaseOpen(uint64 jobId);
    /// @notice The challenge's note is longer than 512 bytes.
    error NoteTooLong(uint256 got, uint256 max);
    /// @notice The ruling's code or amount is invalid for the job, or the ruling would reward the party that failed to
    /// provide evidence.
    error RulingNotAllowed(uint8 from, uint8 to, uint96 paid);
    /// @notice The bitmask selects a member that the panel does not have.
    error NotMember(uint256 bitmask, uint256 members);
    /// @notice The voter is in the job's committee, so it may not vote on the job's appeal.
    error MemberOfTheCommittee(address member);
    /// @notice The member has not paid its deposit. Call `takeSeat`.
    error NotSeated(address member, uint96 got, uint96 want);
    /// @notice The member has already voted on this case.
    error AlreadyVoted(address member);
    /// @notice The vote is not signed by this member, or not for the newest challenge of the case.
    error WrongSigner(uint256 index, address got, address want);
    /// @notice The length of `signatures` is not 65 bytes per voter.
    error WrongSignatureLength(uint256 got, uint256 want);
    /// @notice The list has more than 31 panel members.
    error WrongPanelSize(uint256 got, uint256 max);
    /// @notice The list names a member twice.
    error RepeatedMember(address member);
    /// @notice The member has no deposit to withdraw.
    error NothingDeposited(address member);
    /// @notice The deposit is still locked: the member is on the appointed panel, or left it too recently.
    error StillAnswerable(address member, uint256 got, uint256 want);

    /// @notice A challenger demanded that the provider reveal a matrix entry. The bond is taken from the challenger's
    /// vault credit.
    event OpeningDemanded(
        uint64 indexed jobId,
        uint8 number,
        address indexed challenger,
        bytes32 commitHash,
        uint32 round,
        uint32 i,
        uint32 j,
        uint96 bond,
        uint40 answerUntil
    );
    /// @notice An opening demand was answered. `got` is the committed entry, and `want` is the recomputed one.
    event OpeningAnswered(uint64 indexed jobId, uint8 number, int256 got, int256 want);
    event OpeningWithheld(uint64 indexed jobId, uint8 number);
    event WrongEntryProven(
        uint64 indexed jobId, address indexed challenger, uint32 round, uint32 i, uint32 j, int256 got, int256 want
    );
    event BondReturned(uint64 indexed jobId, address indexed challenger, uint96 amount);
    event BondForfeited(
        uint64 indexed jobId, address indexed challenger, address indexed counterparty, uint96 given, uint96 burned
    );
    /// @notice A verdict was appealed, and `note` gives the reason. A consumer that received a wrong result uses the
    /// note to reveal its one-time key for decrypting that result.
    event VerdictChallenged(
        uint64 indexed jobId,
        uint32 number,
        address indexed challenger,
        uint96 bond,
        uint32 generation,
        uint40 voteUntil,
        bytes note
    );
    event PanelVoted(
        uint64 indexed jobId, uint32 number, address indexed member, uint8 code, uint96 paid, bytes32 reasonHash
    );
    event VerdictUpheld(uint64 indexed jobId, uint32 number);
    event VerdictOverturned(uint64 indexed jobId, uint32 number, uint8 code, uint96 paid);
    /// @notice The panel did not reach a ruling in time. BondReturned and BondForfeited report the outcome of the
    /// bonds.
    event PanelSilent(uint64 indexed jobId, uint32 number);
    event MemberPenalised(address indexed member, uint96 amount);
    event PanelNamed(uint32 indexed generation, address[] members);
    event Seated(address indexed member, uint96 amount, uint96 deposited);
    event Unseated(address indexed member, uint96 amount);

    /// @notice Returns the vault that holds bonds and deposits.
    function vault() external view returns (address);
    /// @notice Returns the contract that settles the disputed jobs (IDisputable).
    function settlement() external view returns (address);
    /// @notice Returns the market in whose EIP-712 domain a WorkCommit is signed.
    function market() external view returns (address);
    /// @notice Returns the DeviceRegistry.
    function devices() external view returns (address);
    /// @notice Returns the OracleCommittee.
    function committee() external view returns (address);
    /// @notice Returns the account that may call `namePanel`.
    function governor() external view returns (address);
    /// @notice Returns the PanelDraw, or 0 if the court uses only the appointed panel.
    function panelDraw() external view returns (address);
    /// @notice Returns the court's parameters.
    function params() external view returns (Params memory);

    /// @notice Returns a job's demand, numbered from 0. Its status is NONE if it does not exist.
    function demandOf(uint64 jobId, uint8 number) external view returns (Demand memory);
    /// @notice Returns a job's latest appeal case, or all zeros if it has had none.
    function caseOf(uint64 jobId) external view returns (Case memory);
    /// @notice Returns a job's challenge, numbered from 1, with its case's bond outcome. All zeros if it does not
    /// exist.
    function challengeOf(uint64 jobId, uint32 number) external view returns (Challenge memory);
    /// @notice Returns a job's total and open demand counts, and whether a new verdict ended its dispute.
    function disputeOf(uint64 jobId) external view returns (uint8 demands, uint8 open, bool ended);
    /// @notice Returns the bonds for the next demand and for a challenge of a job with this price. The consumer's first
    /// demand costs only the initial bond. Reverts if a bond exceeds 96 bits.
    function bondsOf(uint64 jobId, uint96 price) external view returns (uint96 demandBond, uint96 challengeBond);

    /// @notice Demands that the provider reveal matrix entry (i, j) of round `round`, with its Merkle proofs. Anyone
    /// may call it. The bond is taken from the caller's vault credit.
    /// @dev Reverts if the verdict pays nothing or can no longer be challenged. Reverts if `commit` is not this job's
    /// matrix work signed by the job's device, or the entry does not exist. Also reverts if the demand limit is reached
    /// or the credit does not cover the bond.
    function demandOpening(
        bytes calldata shown,
        WorkCommit calldata commit,
        bytes calldata deviceSignature,
        uint32 round,
        uint32 i,
        uint32 j
    ) external returns (uint8 number);

    /// @notice Answers a demand. Anyone may call it, up to and including answerUntil. If the entry is correct, the
    /// challenger forfeits the bond, and the provider gets at most half of it. Otherwise the verdict becomes FRAUD.
    /// @dev Reverts if the demand is not open, the dispute has ended, the deadline has passed, `commit` is not the
    /// demanded one, or the opening is malformed or has an invalid Merkle proof.
    function answerOpening(
        bytes calldata shown,
        uint8 number,
        WorkCommit calldata commit,
        EntryOpening calldata opening
    ) external;

    /// @notice Rules FRAUD for an unanswered demand and refunds its bond. Anyone may call it.
    /// @dev Reverts if the demand is not open, the dispute has ended, or answerUntil has not passed.
    function closeSilent(bytes calldata shown, uint8 number) external;

    /// @notice Proves that an entry is wrong, which makes the verdict FRAUD at once. Anyone may call it, without a
    /// bond.
    /// @dev Reverts if the opening is invalid or the entry is correct. The verdict, `commit` and entry must meet the
    /// requirements of `demandOpening`.
    function proveWrongEntry(
        bytes calldata shown,
        WorkCommit calldata commit,
        bytes calldata deviceSignature,
        uint32 round,
        uint32 i,
        uint32 j,
        EntryOpening calldata opening
    ) external;

    /// @notice Refunds the bond of a demand that was still open when the dispute ended. Anyone may call it.
    /// @dev Reverts if the demand is not open or the dispute has not ended.
    function returnBond(bytes calldata shown, uint8 number) external;

    /// @notice Appeals the verdict to a panel. Anyone may call it. The bond is taken from the caller's vault credit. If
    /// enough oracles are registered, `drawPanel` is the next step. If a case is open, the challenge joins it: the
    /// voting window restarts, votes against the verdict stay, and all other members vote again. Any reward goes to the
    /// case's first challenger.
    /// @dev Reverts if `note` exceeds 512 bytes, the verdict can no longer be challenged, or a case about an earlier
    /// verdict is open. Also reverts if the appointed panel would decide but cannot reach a quorum, or the credit does
    /// not cover the bond.
    function challenge(bytes calldata shown, bytes calldata note) external returns (uint32 number);

    /// @notice Appeals a verdict that pays the provider, without a bond, on behalf of a member of the job's committee.
    /// Anyone may submit the member's signature. The member becomes the case's challenger.
    /// @dev Reverts if the verdict pays nothing or can no longer be challenged, `mayDissent` is false, the signer is
    /// not in the committee or was removed, or the appointed panel would decide but cannot reach a quorum.
    /// @param signature the member's signature of PanelVote(jobId, 0, FRAUD, 0, 0); no case has the number 0
    function dissent(bytes calldata shown, bytes calldata signature) external;

    /// @notice Returns true if the job has never been appealed, which `dissent` requires. One appeal is enough, because
    /// its panel considers the evidence of every committee member.
    function mayDissent(uint64 jobId) external view returns (bool);

    /// @notice Selects the case's panel at random (IPanelDraw). Anyone may call it, and the result does not depend on
    /// the caller. With too few candidates, the appointed panel decides. If that panel cannot reach a quorum either,
    /// `closeCase` can refund the bonds at once. If the hash of the anchor block is no longer available, the call only
    /// sets a new anchor block and must be repeated.
    /// @dev Reverts if the job is not disputed, has no open case that awaits a panel, or has less than half of its
    /// voting window left. Also reverts if the anchor block, which provides the seed, is not yet a past block, or if
    /// `header` is required and is not that block's header.
    /// @param header the anchor block's RLP-encoded header; ignored if the chain has no RANDAO
    function drawPanel(bytes calldata shown, bytes calldata header) external;

    /// @notice Returns the EIP-712 digest of PanelVote(uint64 jobId,uint32 number,uint8 code,uint96 paid,bytes32
    /// reasonHash).
    function hashVote(uint64 jobId, uint32 number, uint8 code, uint96 paid, bytes32 reasonHash)
        external
        view
        returns (bytes32);

    /// @notice Submits panel members' signed votes, and applies the ruling if they complete a quorum. Anyone may call
    /// it, up to and including voteUntil.
    /// @dev Reverts if the job has no open case or is not disputed, the panel is not drawn yet, the deadline has
    /// passed, the ruling is not allowed, a member is ineligible or has already voted, or a signature is invalid.
    /// @param code the verdict, or 0 with `paid` 0 to abstain. An abstention avoids the penalty and supports no ruling.
    /// @param bitmask bit k selects member k of the case's panel
    /// @param signatures 65 bytes each, in ascending order of member index
    function vote(
        bytes calldata shown,
        uint8 code,
        uint96 paid,
        bytes32 reasonHash,
        uint256 bitmask,
        bytes calldata signatures
    ) external;

    /// @notice Ends a case without a ruling. Anyone may call it. The verdict is unchanged, the bonds are settled as
    /// BondOutcome describes, and members that did not vote are penalised.
    /// @dev Reverts if no case is open or the deadline has not passed. The deadline is voteUntil, or the middle of the
    /// voting window if the random panel has not been selected yet.
    function closeCase(bytes calldata shown) external;

    /// @notice Settles one challenge's bond. Anyone may call it. Ending a case settles only its first 8 bonds.
    /// @dev Reverts if the challenge has no unsettled bond or its case has not ended.
    function settleBond(uint64 jobId, uint32 number) external;

    /// @notice Returns the version (generation) of the appointed panel. It starts at 1 and increases with each
    /// `namePanel`.
    function generation() external view returns (uint32);
    /// @notice Returns the members of the given version (generation) of the appointed panel.
    function panelOf(uint32 generation_) external view returns (address[] memory);
    /// @notice Returns a member's deposit, net of penalties.
    function depositOf(address member) external view returns (uint96);
    /// @notice Returns the number of appointed panel members that could vote on a job of `epoch`, and the quorum for a
    /// ruling. Returns (0, 1) if the appointed panel is empty.
    function panelFor(uint64 epoch) external view returns (uint256 eligible, uint256 quorum);

    /// @notice Replaces the appointed (not randomly drawn) panel; open cases keep their panel. The list may be empty.
    /// Only the governor may call it.
    /// @dev Reverts if the list has more than 31 members or a duplicate.
    function namePanel(address[] calldata members) external;

    /// @notice Adds `amount` of the caller's vault credit to the caller's deposit. Anyone may call it. A member of the
    /// appointed (not randomly drawn) panel may vote once its deposit has reached panelDeposit.
    /// @dev Reverts if the caller has too little credit.
    function takeSeat(uint96 amount) external;

    /// @notice Refunds the caller's deposit as vault credit.
    /// @dev Reverts if the caller has no deposit, is on the current appointed panel, or left a panel no more than
    /// voteWindowS + graceS ago.
    function leaveSeat() external;
}
