// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Report} from "./AssayTypes.sol";

/// @notice A message, signed by an oracle key, that allows an operator to stake for the key and receive the key's pay.
/// The EIP-712 verifyingContract is the OracleStake.
struct OracleRegistration {
    address operator;
    address key;
    uint40 expiry;
}

/// @title Oracle stake, slashing and pay
/// @notice An operator stakes for an oracle key. Anyone can prove that the key equivocated, that is, signed two
/// conflicting statements. The key then loses its whole stake and is removed from the committees. The prover receives a
/// capped reward, at least half of the rest is burned, and the remainder goes to insurance. The unbonding delay
/// outlasts the period in which the key's reports can be disputed, and stake can be slashed until it is withdrawn.
///
/// Pay: vault credit given to this contract is shared by *points* (IOracleCommittee), which count the accepted reports
/// that a key signed. A removed or punished key forfeits its unpaid points.
///
/// A key becomes eligible for appeal panels (IPanelDraw) when its active stake reaches bondMin. The key loses
/// eligibility if an unbonding request leaves less than bondMin, or if penalties leave less than half of bondMin. A
/// panel member that does not vote loses a small part of its stake.
///
/// This contract is a TokenVault module. Constructor: `OracleStake(address vault, address committee, address insurance,
/// address panelDraw, Params params)`. panelDraw may be 0 for none. The committee must be deployed first.
interface IOracleStake {
    /// @notice The immutable parameters.
    struct Params {
        /// @dev The minimum stake of a committee member, in token base units; 0 if no stake is required.
        uint96 bondMin;
        /// @dev The maximum reward for proving that a key signed conflicting statements, in token base units. A reward
        /// is also at most a tenth of the slashed stake.
        uint96 rewardCap;
        /// @dev Seconds from an unbonding request to withdrawal. Must exceed the committee's overlapS plus
        /// answersAfterS.
        uint32 unbondingDelayS;
        /// @dev Seconds for which a job's report can be contested: the challenge window plus the duration of a dispute.
        uint32 answersAfterS;
        /// @dev Seconds after deployment, and after a penalty, in which a key cannot be dropped for insufficient stake.
        uint32 bondGraceS;
        /// @dev The minimum number of seconds between two successful calls of `pay`.
        uint32 payPeriodS;
    }

    /// @notice A verdict and the signed report that contains it. `proveTwoVerdicts` takes two conflicting verdicts.
    struct SignedVerdict {
        Report report;
        bytes verdicts; // packed; must hash to report.verdictsHash
        uint256 index; // of the verdict in question
        bytes signature; // r‖s‖v over the report's digest
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The amount is zero.
    error ZeroAmount();
    /// @notice The unbonding delay does not exceed overlapS + answersAfterS, the time for which a key's reports can be
    /// contested.
    error UnbondingTooShort(uint256 got, uint256 min);
    /// @notice The caller is not the key's operator.
    error NotOperator(address got, address want);
    /// @notice The registration's signature expired at `want`.
    error RegistrationExpired(uint256 got, uint40 want);
    /// @notice The registration was not signed by the oracle key that it registers.
    error WrongKeySignature(address got, address want);
    /// @notice The key is already registered.
    error AlreadyRegistered(address key);
    /// @notice The key is not registered.
    error NotRegistered(address key);
    /// @notice The maximum number of oracle keys is already registered.
    error TooManyOracles(uint256 got, uint256 max);
    /// @notice The stake is below the required amount.
    error StakeTooSmall(uint256 got, uint256 min);
    /// @notice The stake exceeds the maximum for one account.
    error StakeTooLarge(uint256 got, uint256 max);
    /// @notice The key is in the current committee and would keep less than bondMin staked. Call `resign` first.
    error StillSeated(address key, uint256 left, uint256 min);
    /// @notice The key is not in the current committee.
    error NotSeated(address key);
    /// @notice The key has the minimum stake, so it cannot be dropped.
    error EnoughStake(address key, uint256 got, uint256 min);
    /// @notice The call was made too early. It is allowed from timestamp `want`.
    error TooEarly(uint256 got, uint256 want);
    /// @notice An unbonding request is pending. Withdraw or cancel it first.
    error UnbondingPending(address key, uint96 amount, uint40 availableAt);
    /// @notice The key has no unbonding request.
    error NothingUnbonding(address key);
    /// @notice The key signed conflicting statements and is permanently excluded.
    error Punished(address key);
    /// @notice The signer is not a registered oracle key and was not in the committee of either report's epoch.
    error UnknownOracle(address key);
    /// @notice The given Settlement contract is not an authorised reporter of the committee.
    error NotReporter(address got);
    /// @notice The signature is not 65 bytes long (r, s and v).
    error WrongSignatureLength(uint256 got, uint256 want);
    /// @notice The two reports were signed by different keys.
    error SignersDiffer(address first, address second);
    /// @notice The two signed statements do not conflict.
    error NoContradiction();
    /// @notice The two reports differ in epoch or sequence number.
    error HeightsDiffer(uint64 firstEpoch, uint64 firstSeq, uint64 secondEpoch, uint64 secondSeq);
    /// @notice The packed verdicts do not hash to the report's verdictsHash.
    error WrongVerdictsHash(bytes32 got, bytes32 want);
    /// @notice The two verdicts are for different jobs.
    error JobsDiffer(uint64 first, uint64 second);
    /// @notice The verdict code is CHECKPOINT or unknown.
    error NotTerminal(uint8 code);
    /// @notice The caller is not the PanelDraw contract, which alone may penalise panel members for not voting.
    error NotPanelDraw(address got, address want);
    /// @notice No oracle has unpaid points (signed reports), or the funds are less than one token base unit per point.
    error NothingToPay(uint256 funds, uint256 points);

    event OracleRegistered(address indexed key, address indexed operator);
    event OracleStaked(address indexed key, uint96 amount, uint96 staked);
    event OracleUnbonding(address indexed key, uint96 amount, uint40 availableAt);
    event OracleUnbondingCancelled(address indexed key, uint96 amount);
    event OracleUnstaked(address indexed key, uint96 amount, uint96 staked);
    event OracleResigned(address indexed key);
    event OracleDropped(address indexed key, uint96 staked);
    /// @notice A member of an appeal panel did not vote, and `amount` of its stake was burned.
    event OraclePenalised(address indexed key, uint96 amount);
    /// @notice A key was slashed for signing conflicting statements. taken = reward + burned + insurance.
    event OraclePunished(
        address indexed key, address indexed prover, uint96 taken, uint96 reward, uint96 burned, uint96 insurance
    );
    event OraclePaid(
        uint64 indexed epoch, address indexed key, address indexed operator, uint64 points, uint256 amount
    );

    /// @notice The TokenVault that holds the funds.
    function vault() external view returns (address);
    /// @notice The OracleCommittee whose keys this stake backs.
    function committee() external view returns (address);
    /// @notice The account that receives the insurance share of slashed stake.
    function insurance() external view returns (address);
    /// @notice The contract that may call `penalise`; 0 for none.
    function panelDraw() external view returns (address);
    /// @notice The parameters set at deployment.
    function params() external view returns (Params memory);
    /// @notice This contract's EIP-712 domain (name Assay, version 1).
    function domainSeparator() external view returns (bytes32);

    /// @notice A key's stake record. `unbonding` is part of `staked`. `availableAt` is 0 if nothing is unbonding.
    function bondOf(address key)
        external
        view
        returns (address operator, uint96 staked, uint96 unbonding, uint40 availableAt, bool punished);
    /// @notice The key's stake, excluding the part that is unbonding.
    function activeStakeOf(address key) external view returns (uint96);
    /// @notice The number of registered keys.
    function oracleCount() external view returns (uint256);
    /// @notice The number of places (indexes in the list of keys), including vacated ones; at most 1,024.
    function places() external view returns (uint16);
    /// @notice The key at index `place`, or 0 if that index is vacant. A key keeps its index while it is registered.
    /// Reverts unless place < places().
    function oracleAt(uint256 place) external view returns (address key);
    /// @notice The key at index `place` and its operator, if the key was eligible for appeal panels at `openedAt` and
    /// for the `ageS` seconds before. Returns zeros otherwise, and always if bondMin is 0. Reverts unless place <
    /// places().
    /// @dev Accurate for an `openedAt` up to answersAfterS ago. Changes after `openedAt` affect the result only if they
    /// deregister the key, as punishment does.
    function jurorAt(uint256 place, uint40 openedAt, uint32 ageS) external view returns (address key, address operator);
    /// @notice When `pay` may be called again.
    function payableFrom() external view returns (uint256);
    /// @notice The number of points (signed reports) already paid or forfeited for the key at `index` in the epoch's
    /// committee.
    function paidPointsOf(uint64 epoch, uint256 index) external view returns (uint64);

    /// @notice Registers a key and stakes `amount` of the caller's vault credit. Only the registration's operator may
    /// call. Reverts if the registration has expired or is not signed by the key, the key is registered or punished,
    /// `amount` is 0, below bondMin or above the caller's credit, or 1,024 keys are registered.
    function register(OracleRegistration calldata registration, uint96 amount, bytes calldata keySignature) external;
    /// @notice Adds `amount` of the caller's vault credit to the key's stake. Only the key's operator may call. Reverts
    /// if `amount` is 0 or above the caller's credit, or if the stake would overflow uint96.
    function addStake(address key, uint96 amount) external;

    /// @notice Makes `amount` of the stake withdrawable after unbondingDelayS. The amount can be slashed until it is
    /// withdrawn. Only the key's operator may call. Reverts if `amount` is 0 or above the stake, or a request is
    /// pending. The key must keep bondMin, or the call reverts, in two cases: while it is an unremoved member of the
    /// current committee, and for answersAfterS after it regains eligibility for appeal panels.
    function requestUnbonding(address key, uint96 amount) external;
    /// @notice Makes the unbonding stake active again. Only the key's operator may call. Reverts if no request is
    /// pending.
    function cancelUnbonding(address key) external;
    /// @notice Moves the unbonded stake to the operator's vault credit, and deregisters the key if no stake remains.
    /// Only the key's operator may call. Reverts if no request is pending, its delay has not passed, or an unremoved
    /// member of the current committee would keep less than bondMin.
    function withdraw(address key) external;

    /// @notice Permanently removes the key from all committees, so that its operator can exit without a rotation. Only
    /// the key's operator may call. Reverts if the key is not in the current committee or is already removed, or if the
    /// list of removed keys is full.
    function resign(address key) external;

    /// @notice Permanently removes a key from all committees because its active stake is below bondMin. Anyone may
    /// call. Reverts if the key has enough stake, is not in the current committee or is already removed. Also reverts
    /// within bondGraceS of deployment or of the key's last penalty, or if the list of removed keys is full.
    function dropUnbonded(address key) external;

    /// @notice Burns up to `amount` of the key's stake, active stake first. Reverts unless the caller is panelDraw.
    function penalise(address key, uint96 amount) external;

    /// @notice Punishes a key that signed two different Reports for one (epoch, seq), and rewards the caller. Anyone
    /// may call. Reverts if the reports are identical or differ in epoch or seq, `settlement` is not a reporter, the
    /// signatures are malformed or from different keys, or the key is already punished or is not a known oracle. Also
    /// reverts if the key must be removed and the list of removed keys is full.
    /// @param settlement the Settlement contract for which both reports were signed
    function proveTwoReports(
        address settlement,
        Report calldata first,
        bytes calldata firstSignature,
        Report calldata second,
        bytes calldata secondSignature
    ) external;

    /// @notice Punishes a key that signed two different terminal verdicts for one job, in any Reports, and rewards the
    /// caller. Anyone may call. Reverts if a verdict is not in its report or not terminal, or the verdicts are equal or
    /// for different jobs. The conditions on `settlement`, the signatures and the key are those of `proveTwoReports`.
    function proveTwoVerdicts(address settlement, SignedVerdict calldata first, SignedVerdict calldata second) external;

    /// @notice Shares this contract's vault credit among the keys of the last eight epochs, in proportion to their
    /// unpaid points (one per accepted report that a key signed). The rounding remainder stays for the next payment.
    /// Anyone may call. Reverts before `payableFrom`, if there are no payable points, or if the credit is less than one
    /// base unit per point.
    function pay() external;
}
