// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {DisputedJob, IDisputable} from "../interfaces/IDisputable.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IOracleStake} from "../interfaces/IOracleStake.sol";
import {IPanelDraw, Panel} from "../interfaces/IPanelDraw.sol";
import {BlockRandomness} from "../libraries/BlockRandomness.sol";

/// @title PanelDraw: documented on its interface, IPanelDraw
contract PanelDraw is IPanelDraw {
    uint256 private constant SIZE_MAX = 31;
    uint256 private constant PARTIES = 3;
    string private constant TAG = "assay/panel/1";

    address public immutable court;
    address public immutable settlement;
    address public immutable oracleStake;
    address public immutable committee;
    uint8 private immutable SIZE;
    uint32 private immutable DELAY_BLOCKS;
    uint32 private immutable AGE_S;
    bool private immutable RANDAO;

    mapping(uint64 jobId => Draw) private _draws;
    mapping(uint64 jobId => address[]) private _members;

    modifier onlyCourt() {
        if (msg.sender != court) revert NotCourt(msg.sender, court);
        _;
    }

    constructor(address court_, address settlement_, address oracleStake_, address committee_, Params memory p) {
        if (court_ == address(0) || settlement_ == address(0) || oracleStake_ == address(0) || committee_ == address(0))
        {
            revert ZeroAddress();
        }
        if (p.size == 0 || p.size > SIZE_MAX) revert ParamOutOfRange("size", p.size, 1, SIZE_MAX);
        if (p.delayBlocks == 0) revert ParamOutOfRange("delayBlocks", 0, 1, type(uint32).max);
        court = court_;
        settlement = settlement_;
        oracleStake = oracleStake_;
        committee = committee_;
        SIZE = p.size;
        DELAY_BLOCKS = p.delayBlocks;
        AGE_S = p.ageS;
        RANDAO = p.randao;
    }

    function params() external view returns (Params memory) {
        return Params(SIZE, DELAY_BLOCKS, AGE_S, RANDAO);
    }

    function drawOf(uint64 jobId) external view returns (Draw memory, address[] memory) {
        return (_draws[jobId], _members[jobId]);
    }

    function membersOf(uint64 jobId) external view returns (address[] memory) {
        return _members[jobId];
    }

    function summon(bytes calldata shown, address challenger) external onlyCourt returns (Panel) {
        DisputedJob memory job = IDisputable(settlement).disputedJob(shown);
        Draw storage last = _draws[job.jobId];
        bool sameVerdict = last.challengeUntil == job.challengeUntil;
        if (sameVerdict && (last.panel != Panel.AWAITED || isReachable(last.anchor))) return last.panel;
        if (IOracleStake(oracleStake).oracleCount() < SIZE) {
            // Too few oracles for a random panel. Cancel any pending draw, including one for an earlier verdict.
            if (last.panel == Panel.AWAITED) last.panel = Panel.NAMED;
            return Panel.NAMED;
        }
        uint16 places = IOracleStake(oracleStake).places();
        uint64 anchor = uint64(block.number) + DELAY_BLOCKS;
        _draws[job.jobId] = Draw(anchor, uint40(block.timestamp), job.challengeUntil, places, Panel.AWAITED, challenger);
        emit PanelAwaited(job.jobId, anchor, places);
        return Panel.AWAITED;
    }

    function draw(bytes calldata shown, bytes calldata header) external onlyCourt returns (Panel panel) {
        DisputedJob memory job = IDisputable(settlement).disputedJob(shown);
        Draw storage stored = _draws[job.jobId];
        if (stored.panel != Panel.AWAITED) revert NothingToDraw(job.jobId);
        if (!isReachable(stored.anchor)) {
            stored.anchor = uint64(block.number) + DELAY_BLOCKS;
            emit PanelAwaited(job.jobId, stored.anchor, stored.places);
            return Panel.AWAITED;
        }
        address[] memory members = _computePanel(job, header);
        panel = members.length == 0 ? Panel.NAMED : Panel.DRAWN;
        stored.panel = panel;
        _members[job.jobId] = members;
        emit PanelDrawn(job.jobId, members);
    }

    function penalise(uint64 jobId, uint256 spared, uint96 penalty) external onlyCourt {
        // After an upgrade, the OracleStake may accept only the old PanelDraw. Skip the penalty so the case can close.
        if (IOracleStake(oracleStake).panelDraw() != address(this)) return;
        address[] storage members = _members[jobId];
        for (uint256 k = 0; k < members.length; ++k) {
            if ((spared >> k) & 1 == 0) IOracleStake(oracleStake).penalise(members[k], penalty);
        }
    }

    function requireAble(address member) external view {
        (,,,, bool punished) = IOracleStake(oracleStake).bondOf(member);
        if (punished || IOracleCommittee(committee).isRemoved(member)) revert MayNotVote(member);
    }

    function candidates(uint64 epoch) external view returns (uint256 count) {
        address[PARTIES] memory noParties;
        uint16 places = IOracleStake(oracleStake).places();
        (, count) = _sample(places, 0, epoch, uint40(block.timestamp), places, noParties);
    }

    function isReachable(uint64 anchor) public view returns (bool) {
        return anchor >= block.number || BlockRandomness.hashOf(anchor) != 0;
    }

    function foresee(bytes calldata shown, bytes calldata header) external view returns (address[] memory) {
        return _computePanel(IDisputable(settlement).disputedJob(shown), header);
    }

    function _computePanel(DisputedJob memory job, bytes calldata header) private view returns (address[] memory) {
        Draw storage stored = _draws[job.jobId];
        bytes32 random = BlockRandomness.hashOf(stored.anchor);
        if (random == 0) revert BlockUnknown(stored.anchor);
        if (RANDAO) random = BlockRandomness.mixOf(random, header);
        bytes32 seed = keccak256(abi.encode(TAG, block.chainid, address(this), job.jobId, stored.anchor, random));
        address[PARTIES] memory parties = [job.consumer, job.provider, stored.challenger];
        (address[] memory members, uint256 count) =
            _sample(SIZE, seed, job.epoch, stored.openedAt, stored.places, parties);
        if (count == SIZE - 1) {
            // The panel is one member short, so retry with the challenger eligible. Otherwise a candidate could prevent
            // a random panel by being the first challenger.
            parties[PARTIES - 1] = address(0);
            (members, count) = _sample(SIZE, seed, job.epoch, stored.openedAt, stored.places, parties);
        }
        return count == SIZE ? members : new address[](0);
    }

    /// @dev Selects up to `wanted` candidates with a Fisher-Yates shuffle of the registry slots (`places`) that stops
    /// early. An ineligible key is skipped, which does not change the order of the others.
    function _sample(
        uint256 wanted,
        bytes32 seed,
        uint64 epoch,
        uint40 openedAt,
        uint256 places,
        address[PARTIES] memory parties
    ) private view returns (address[] memory members, uint256 count) {
        (address[] memory keys, address[] memory barred, uint256 nBarred) = _exclusions(epoch, wanted, parties);
        members = new address[](wanted);
        uint256[] memory order = new uint256[](places); // shuffled slot index + 1; 0 if the slot has not moved
        for (uint256 k = 0; k < places && count < wanted; ++k) {
            uint256 other = k + uint256(keccak256(abi.encode(seed, k))) % (places - k);
            uint256 place = order[other] == 0 ? other : order[other] - 1;
            order[other] = order[k] == 0 ? k + 1 : order[k];
            (address key, address operator) = IOracleStake(oracleStake).jurorAt(place, openedAt, AGE_S);
            if (key == address(0) || _isAmong(key, keys, keys.length) || _isAmong(operator, barred, nBarred)) continue;
            if (IOracleCommittee(committee).isRemoved(key)) continue;
            members[count++] = key;
            barred[nBarred++] = operator;
        }
    }

    /// @return keys the committee's keys
    /// @return barred the accounts whose keys cannot be drawn: `parties` and the committee's operators, with spare
    /// capacity for the drawn members' operators
    /// @return nBarred the number of entries of `barred` that are filled
    function _exclusions(uint64 epoch, uint256 wanted, address[PARTIES] memory parties)
        private
        view
        returns (address[] memory keys, address[] memory barred, uint256 nBarred)
    {
        (,, keys,) = IOracleCommittee(committee).committeeOf(epoch);
        barred = new address[](PARTIES + keys.length + wanted);
        for (; nBarred < PARTIES; ++nBarred) {
            barred[nBarred] = parties[nBarred];
        }
        for (uint256 k = 0; k < keys.length; ++k) {
            (address operator,,,,) = IOracleStake(oracleStake).bondOf(keys[k]);
            barred[nBarred++] = operator;
        }
    }

    function _isAmong(address account, address[] memory accounts, uint256 count) private pure returns (bool) {
        for (uint256 k = 0; k < count; ++k) {
            if (accounts[k] == account) return true;
        }
        return false;
    }
}
