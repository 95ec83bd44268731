// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceMarket, InferenceResponse, InferenceSession} from "../../src/interfaces/IInferenceMarket.sol";
import {InferenceWorld} from "../InferenceWorld.sol";
import {OracleRules} from "../OracleRules.sol";
import {Vm} from "../Vm.sol";
import {World} from "../World.sol";
import {Coalition} from "./Coalition.sol";

/// @title The three honest oracles of a game, and the invariants that are checked after every call
/// @dev Every response of the coalition is forged. These oracles sign at least what the Java ones sign: any failure
/// that a seed or a complaint supports, and a clearance once their own samples' failures are on chain. The coalition
/// decides when each of those transactions lands.
abstract contract InferenceOracles is InferenceWorld, Coalition {
    struct Audit {
        uint8 kind; // what an honest certifier must send, or 0
        bool charged;
    }

    /// @dev On the released market: whether oracles refuse failures of uncharged responses, as today's do.
    bool internal strictOracles = true;
    bool internal overRefunded;
    /// @dev What the honest consumer paid for responses without a failure that an oracle must send.
    uint256 internal unsampled;
    uint256 internal forged;
    mapping(bytes32 session => bool) internal isVictim;
    bytes32[] internal windowIds;
    /// @dev Includes sessions that an altered call opened, which no move knows.
    bytes32[] internal opened;
    Account[3] private _keys;
    mapping(bytes32 window => bytes) private _batches;
    mapping(bytes32 window => uint96) private _lastPay;
    mapping(bytes32 request => Audit) private _audits;

    function setUp() public virtual override(InferenceWorld, World) {
        InferenceWorld.setUp();
        uint256 count = 0;
        for (uint256 rank = 0; rank < 4; ++rank) {
            if (_oracleAt(rank).addr != oracles[3].addr) _keys[count++] = _oracleAt(rank);
        }
    }

    function _stored(bytes32 id) internal view returns (Batch memory) {
        return abi.decode(_batches[id], (Batch));
    }

    /// @dev The certificate always includes the coalition's oracle, which leaves the fewest honest samples.
    function _certifiers() internal view override returns (Account[3] memory) {
        return _keys;
    }

    function _remember(Batch memory batch) internal {
        _batches[batch.id] = abi.encode(batch);
    }

    function _send(address sender, address target, bytes memory data) internal override returns (bool accepted) {
        bool commits = bytes4(data) == inference.commit.selector;
        if (commits) vm.recordLogs();
        accepted = super._send(sender, target, data);
        if (accepted && commits) _observeCommit(vm.getRecordedLogs());
        if (accepted && target == address(inference) && bytes4(data) == inference.open.selector) {
            opened.push(_idOf(this.sessionOf(data)));
        }
        if (accepted && target == address(inference)) _observeWindows();
    }

    function _observeCommit(Vm.Log[] memory logs) private {
        for (uint256 i = 0; i < logs.length; ++i) {
            bytes32[] memory topics = logs[i].topics;
            if (topics[0] == IInferenceMarket.SessionCharged.selector) {
                _sample(_stored(topics[2]), topics[1], abi.decode(logs[i].data, (uint256)));
            } else if (topics[0] == IInferenceMarket.WindowCommitted.selector) {
                if (_stored(topics[1]).window.device == device.addr) windowIds.push(topics[1]);
                _lastPay[topics[1]] = type(uint96).max;
            }
        }
    }

    function _sample(Batch memory batch, bytes32 session, uint256 charged) private {
        for (uint256 i = 0; i < batch.responses.length; ++i) {
            InferenceResponse memory response = batch.responses[i];
            if (response.session != session || response.amount + response.auditFee > charged) continue;
            charged -= response.amount + response.auditFee;
            Audit storage audit = _audits[response.request];
            audit.charged = true;
            Account[3] memory keys = _certifiers();
            for (uint256 position = 0; position < 3; ++position) {
                (uint8 kind, bool small) = _judge(batch, response, position);
                if (kind != 0 && !small && keys[position].addr != oracles[0].addr) audit.kind = kind;
            }
            if (isVictim[session]) forged += response.amount + response.auditFee;
            if (isVictim[session] && audit.kind == 0) unsampled += response.amount + response.auditFee;
        }
    }

    function _judge(Batch memory batch, InferenceResponse memory response, uint256 position)
        internal
        view
        returns (uint8, bool)
    {
        OracleRules.Case memory c;
        (,,,, c.cover, c.certificateHash) = inference.windowOf(batch.id);
        (c.seed, c.position, c.request) = (bytes32(position + 1), position, response.request);
        (c.amount, c.requested, c.penaltyMin) = (response.amount, response.auditFee != 0, _released() ? 0 : PENALTY_MIN);
        return OracleRules.judge(c);
    }

    /// @dev Invariants: a refund needs a charge, and a window pays only after all earlier audits.
    function _observeWindows() private {
        for (uint256 w = 0; w < windowIds.length; ++w) {
            (IInferenceMarket.Phase phase,,, uint96 pay,,) = inference.windowOf(windowIds[w]);
            if (pay == _lastPay[windowIds[w]]) continue;
            _lastPay[windowIds[w]] = pay;
            InferenceResponse[] memory responses = _stored(windowIds[w]).responses;
            for (uint256 i = 0; i < responses.length; ++i) {
                bytes32 request = responses[i].request;
                if (inference.failureOf(request) != 0 && !_audits[request].charged) overRefunded = true;
            }
            for (
                uint256 earlier = 0; phase == IInferenceMarket.Phase.CLOSED && !_released() && earlier <= w; ++earlier) {
                assertTrue(_isAudited(_stored(windowIds[earlier])), "pay left before an earlier audit ended");
            }
        }
    }

    function _isAudited(Batch memory batch) internal view returns (bool) {
        for (uint256 i = 0; i < batch.responses.length; ++i) {
            if (_dueKind(batch.responses[i].request) != 0) return false;
        }
        return true;
    }

    function _signsFailure(bytes32 request) internal view returns (bool) {
        return _audits[request].charged || !strictOracles || !_released();
    }

    /// @dev The market must accept every failure that an honest certifier finds.
    function _finishAudits(Batch memory batch) internal {
        for (uint32 i = 0; i < batch.responses.length; ++i) {
            uint8 kind = _dueKind(batch.responses[i].request);
            if (kind != 0) {
                assertTrue(_send(oracles[1].addr, address(inference), _failCall(batch, i, kind, 1)), "fail");
            }
        }
    }

    function _dueKind(bytes32 request) private view returns (uint8) {
        return _audits[request].kind != 0 && inference.failureOf(request) == 0 ? _audits[request].kind : 0;
    }

    function sessionOf(bytes calldata openCall) external pure returns (InferenceSession memory) {
        return abi.decode(openCall[4:], (InferenceSession));
    }
}
