// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Report} from "../interfaces/AssayTypes.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {OracleBonds} from "./OracleBonds.sol";
import {OraclePay} from "./OraclePay.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";

/// @title OracleStake: documented on its interface, IOracleStake. This file holds the equivocation proofs.
contract OracleStake is OraclePay {
    uint256 private constant SIGNATURE_BYTES = 65;
    /// @dev The reward is at most a tenth of the stake, so an operator that reports its own key loses nine tenths.
    uint256 private constant REWARD_SHARE = 10;

    constructor(address vault_, address committee_, address insurance_, address panelDraw_, Params memory p)
        OracleBonds(vault_, committee_, insurance_, panelDraw_, p)
    {}

    function proveTwoReports(
        address settlement,
        Report calldata first,
        bytes calldata firstSignature,
        Report calldata second,
        bytes calldata secondSignature
    ) external {
        if (first.epoch != second.epoch || first.seq != second.seq) {
            revert HeightsDiffer(first.epoch, first.seq, second.epoch, second.seq);
        }
        if (AssayHash.hash(first) == AssayHash.hash(second)) revert NoContradiction();
        _punish(_commonSigner(settlement, first, firstSignature, second, secondSignature), first.epoch, second.epoch);
    }

    function proveTwoVerdicts(address settlement, SignedVerdict calldata first, SignedVerdict calldata second)
        external
    {
        PackedVerdicts.Verdict memory a = _verdictOf(first);
        PackedVerdicts.Verdict memory b = _verdictOf(second);
        if (a.jobId != b.jobId) revert JobsDiffer(a.jobId, b.jobId);
        if (a.code == b.code && a.paid == b.paid && a.resultHash == b.resultHash) revert NoContradiction();
        address key = _commonSigner(settlement, first.report, first.signature, second.report, second.signature);
        _punish(key, first.report.epoch, second.report.epoch);
    }

    function _verdictOf(SignedVerdict calldata signed) private pure returns (PackedVerdicts.Verdict memory verdict) {
        bytes32 hash = keccak256(signed.verdicts);
        if (hash != signed.report.verdictsHash) revert WrongVerdictsHash(hash, signed.report.verdictsHash);
        verdict = PackedVerdicts.read(signed.verdicts, signed.index);
        if (!PackedVerdicts.isKnownCode(verdict.code)) revert NotTerminal(verdict.code);
    }

    function _commonSigner(
        address settlement,
        Report calldata first,
        bytes calldata firstSignature,
        Report calldata second,
        bytes calldata secondSignature
    ) private view returns (address key) {
        if (!IOracleCommittee(committee).isReporter(settlement)) {
            revert NotReporter(settlement);
        }
        bytes32 domain = AssayHash.domainOf(settlement);
        key = _recover(domain, first, firstSignature);
        address other = _recover(domain, second, secondSignature);
        if (key != other) revert SignersDiffer(key, other);
    }

    /// @dev Accepts both high-s and low-s signatures: either form proves that the key signed the report.
    function _recover(bytes32 domain, Report calldata report, bytes calldata signature) private pure returns (address) {
        if (signature.length != SIGNATURE_BYTES) revert WrongSignatureLength(signature.length, SIGNATURE_BYTES);
        bytes32 digest = MessageHashUtils.toTypedDataHash(domain, AssayHash.hash(report));
        return ecrecover(digest, uint8(signature[64]), bytes32(signature[0:32]), bytes32(signature[32:64]));
    }

    /// @dev Punishes a key only if it is registered or was in the committee of either report's epoch. Conflicting
    /// signatures of any other key are not an offence.
    function _punish(address key, uint64 firstEpoch, uint64 secondEpoch) private {
        if (_bonds[key].punished) revert Punished(key);
        bool isOracle = _bonds[key].place != 0 || _wasSeated(firstEpoch, key) || _wasSeated(secondEpoch, key);
        if (key == address(0) || !isOracle) revert UnknownOracle(key);
        uint96 taken = _confiscateStake(key);
        uint96 reward = uint96(taken / REWARD_SHARE < REWARD_CAP ? taken / REWARD_SHARE : REWARD_CAP);
        uint96 toInsurance = (taken - reward) / 2;
        uint96 burnt = taken - reward - toInsurance;
        emit OraclePunished(key, msg.sender, taken, reward, burnt, toInsurance);
        if (_isRecentMember(key)) IOracleCommittee(committee).removeKey(key);
        if (burnt > 0) ITokenVault(vault).burn(burnt);
        if (toInsurance > 0) ITokenVault(vault).giveCredit(insurance, toInsurance);
        if (reward > 0) ITokenVault(vault).giveCredit(msg.sender, reward);
    }

    /// @dev Whether the key is in one of the last eight committees and not yet removed. `_punish` removes only such
    /// keys. Otherwise anyone could fill the committee's bounded list of removed keys by registering keys and getting
    /// them punished.
    function _isRecentMember(address key) private view returns (bool) {
        IOracleCommittee oracles = IOracleCommittee(committee);
        if (oracles.isRemoved(key)) return false;
        uint64 current = oracles.currentEpoch();
        for (uint64 epoch = oracles.oldestEpoch(); epoch <= current; ++epoch) {
            if (oracles.isSeated(epoch, key)) return true;
        }
        return false;
    }

    function _wasSeated(uint64 epoch, address key) private view returns (bool) {
        IOracleCommittee oracles = IOracleCommittee(committee);
        return epoch != 0 && epoch <= oracles.currentEpoch() && oracles.isSeated(epoch, key);
    }
}
