// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IFeeRouter} from "../interfaces/IFeeRouter.sol";
import {INetworkReports} from "../interfaces/INetworkReports.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IRewardDistributor} from "../interfaces/IRewardDistributor.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title The weekly reward roots of NetworkReports
abstract contract RewardRoots is INetworkReports {
    struct Sent {
        RewardRoot root;
        uint64 epoch; // the distributor's epoch, which can lag behind the week
        uint40 claimableFrom;
    }

    bytes32 private constant ROOT_TYPEHASH = keccak256(
        "RewardRoot(address distributor,uint64 week,uint64 previousWeek,bytes32 root,uint256 total,bytes32[] pages)"
    );
    uint64 private constant EPOCHS_AT_A_TIME = 64;

    address public immutable committee;

    mapping(bytes32 pageHash => uint40) public pagePostedAt;
    mapping(address distributor => uint64) private _latestWeek;
    mapping(address distributor => mapping(uint64 week => Sent)) private _sent;

    constructor(address committee_) {
        committee = committee_;
    }

    function postPage(bytes calldata page) external {
        bytes32 pageHash = keccak256(page);
        if (pagePostedAt[pageHash] != 0) return;
        pagePostedAt[pageHash] = uint40(block.timestamp);
        emit PagePosted(pageHash, page);
    }

    function publishRoot(RewardRoot calldata root, Quorum calldata quorum) external {
        _verify(hashRoot(root), quorum);
        // A root supersedes all earlier roots. So a replaced committee may not publish a root, even for a week of its
        // own term.
        if (quorum.epoch != IOracleCommittee(committee).currentEpoch()) revert CommitteeReplaced(quorum.epoch);
        IRewardDistributor distributor = IRewardDistributor(root.distributor);
        _requireNext(root);
        uint64 epoch = uint64(Math.min(root.week, distributor.lastEpoch() + EPOCHS_AT_A_TIME));
        _latestWeek[root.distributor] = root.week;
        _sent[root.distributor][root.week] = Sent(root, epoch, uint40(block.timestamp) + distributor.rootDelayS());
        emit WeekPublished(root.distributor, root.week, root.root, root.total);
        distributor.publish(epoch, root.root, root.total);
    }

    function rootAt(address distributor, uint64 week) external view returns (RewardRoot memory, uint40) {
        Sent storage sent = _sent[distributor][week];
        return (sent.root, sent.claimableFrom);
    }

    /// @dev Detects a veto from the distributor's `lastEpoch`, which a veto resets to the epoch of the previous root.
    function weeksOf(address distributor) public view returns (uint64 latest, uint64 standing) {
        latest = _latestWeek[distributor];
        Sent storage sent = _sent[distributor][latest];
        standing = IRewardDistributor(distributor).lastEpoch() < sent.epoch ? sent.root.previousWeek : latest;
    }

    function hashRoot(RewardRoot calldata root) public view returns (bytes32) {
        bytes32 pages = keccak256(abi.encodePacked(root.pages));
        return _digest(
            keccak256(
                abi.encode(ROOT_TYPEHASH, root.distributor, root.week, root.previousWeek, root.root, root.total, pages)
            )
        );
    }

    function _digest(bytes32 structHash) internal view returns (bytes32) {
        return MessageHashUtils.toTypedDataHash(AssayHash.domainOf(address(this)), structHash);
    }

    function _verify(bytes32 digest, Quorum calldata quorum) internal view {
        IOracleCommittee(committee).verify(quorum.epoch, digest, quorum.bitmask, quorum.signatures);
    }

    function _requireNext(RewardRoot calldata root) private view {
        (uint64 latest, uint64 standing) = weeksOf(root.distributor);
        if (root.week <= latest) revert WeekAlreadyPublished(root.week, latest);
        if (root.previousWeek != standing) revert WrongPreviousWeek(root.previousWeek, standing);
        uint64 current = IFeeRouter(IRewardDistributor(root.distributor).feeRouter()).currentEpoch();
        if (root.week >= current) revert WeekNotOver(root.week, current);
        for (uint256 i = 0; i < root.pages.length; ++i) {
            if (pagePostedAt[root.pages[i]] == 0) revert PageMissing(root.pages[i]);
        }
    }
}
