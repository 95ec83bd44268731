// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceClearing, WindowUsage} from "../src/interfaces/IInferenceClearing.sol";
import {
    AuditFailure,
    IInferenceMarket,
    InferenceResponse,
    InferenceSession,
    InferenceWindow
} from "../src/interfaces/IInferenceMarket.sol";
import {StakeRole} from "../src/interfaces/IStakeManager.sol";
import {AssayHash} from "../src/libraries/AssayHash.sol";
import {MerkleTree} from "./MerkleTree.sol";
import {World} from "./World.sol";

/// @title A running network to which governance adds the inference market, and a provider that has joined it
abstract contract InferenceWorld is World {
    bytes32 internal constant MODEL = keccak256("model");
    uint96 internal constant BOND = 10e6;
    uint96 internal constant BUDGET = 1e6;
    uint96 internal constant COST = 1_000; // of one response
    uint32 internal constant HOLD_S = 3_600;
    uint32 internal constant ANSWER_S = 7_200;
    uint32 internal constant VOTE_S = 1_800;
    uint32 internal constant NOTICE_S = 900;
    uint32 internal constant SUSPENSION_S = 7 days;
    uint8 internal constant SAMPLED = 1;
    uint8 internal constant REQUESTED = 2;
    uint8 internal constant CONTRADICTION = 3;
    uint8 internal constant UNJUDGED = 4;
    uint8 internal constant INVALID = 5;
    uint8 internal constant ROUNDED_UP = 6;
    uint96 internal constant PENALTY_MIN = 10_000;

    struct Batch {
        bytes32 id;
        InferenceWindow window;
        InferenceResponse[] responses;
        bytes charges;
        bytes32[] seedHashes;
        bytes signatures;
    }

    IInferenceMarket internal inference;
    IInferenceClearing internal clearing;
    address internal oraclePay;
    uint64 private _counter;

    function setUp() public virtual override {
        super.setUp();
        oraclePay = makeAddr("oracle pay");
        vm.mockCall(oraclePay, abi.encodeWithSignature("bondOf(address)"), new bytes(160));
        inference = IInferenceMarket(_create(_params()));
        clearing = IInferenceClearing(address(inference));
        vm.startPrank(governor.addr);
        vault.addModule(address(inference));
        stake.addModule(address(inference), StakeRole.MARKET);
        vm.stopPrank();
        skip(6 days);
        vm.prank(provider.addr);
        inference.join();
    }

    /// @dev Whether the market is that of release 0.2.0.
    function _released() internal pure virtual returns (bool) {
        return false;
    }

    function _create(IInferenceMarket.Params memory p) internal returns (address made) {
        bytes memory code = _released()
            ? vm.parseBytes(vm.readLine("vectors/inference-market-0.2.0.txt"))
            : vm.getCode("InferenceMarket.sol:InferenceMarket");
        code = bytes.concat(code, abi.encode(_wiring(), p, IInferenceMarket.Fees(500, 200, PENALTY_MIN)));
        assembly { made := create(0, add(code, 32), mload(code)) }
    }

    function _wiring() internal view returns (IInferenceMarket.Wiring memory) {
        return IInferenceMarket.Wiring(
            address(vault),
            address(stake),
            address(devices),
            address(committee),
            treasury,
            oraclePay,
            governor.addr,
            guardian.addr
        );
    }

    function _params() internal pure returns (IInferenceMarket.Params memory) {
        return IInferenceMarket.Params(BOND, HOLD_S, ANSWER_S, VOTE_S, NOTICE_S, 1 days, SUSPENSION_S, 100, 2);
    }

    function _digest(string memory typeString, bytes memory words) internal view returns (bytes32) {
        bytes32 structHash = keccak256(bytes.concat(keccak256(bytes(typeString)), words));
        return keccak256(abi.encodePacked(hex"1901", AssayHash.domainOf(address(inference)), structHash));
    }

    function _idOf(InferenceSession memory terms) internal view returns (bytes32) {
        return _digest(
            "InferenceSession(address consumer,address signer,address device,bytes32 model,uint64 inputPrice,"
            "uint64 outputPrice,uint96 budget,uint8 lane,uint40 expiry,uint64 salt)",
            abi.encode(terms)
        );
    }

    function _signResponse(Account memory key, InferenceResponse memory response) internal view returns (bytes memory) {
        bytes32 digest = _digest(
            "InferenceResponse(bytes32 request,bytes32 session,bytes32 outputHash,bytes32 transcriptHash,"
            "uint32 inputTokens,uint32 outputTokens,uint96 amount,uint96 auditFee)",
            abi.encode(response)
        );
        return signature(key.key, digest);
    }

    /// @dev The matcher's key is the session's signer.
    function _sessionTerms() internal returns (InferenceSession memory) {
        return InferenceSession(
            consumer.addr, matcher.addr, device.addr, MODEL, 1e6, 4e6, BUDGET, 1, _now() + 1 days, ++_counter
        );
    }

    function _open(InferenceSession memory terms) internal returns (bytes32) {
        return inference.open(terms, _authorisation(consumer, terms.budget, _idOf(terms)));
    }

    function _openFor(Account memory buyer, uint96 budget) internal returns (bytes32) {
        InferenceSession memory terms = _sessionTerms();
        (terms.consumer, terms.budget) = (buyer.addr, budget);
        return inference.open(terms, _authorisation(buyer, budget, _idOf(terms)));
    }

    function _signFinal(Account memory key, InferenceSession memory terms, uint96 total)
        internal
        view
        returns (bytes memory)
    {
        return
            signature(key.key, _digest("SessionFinal(bytes32 session,uint96 total)", abi.encode(_idOf(terms), total)));
    }

    function _response(bytes32 session, uint96 amount, uint96 auditFee) internal returns (InferenceResponse memory) {
        return
            InferenceResponse(bytes32(uint256(++_counter)), session, "output", "transcript", 200, 200, amount, auditFee);
    }

    function _batch(bytes32 session, uint32 count, uint96 amount, uint96 auditFee)
        internal
        returns (Batch memory batch)
    {
        batch.responses = new InferenceResponse[](count);
        for (uint256 i = 0; i < count; ++i) {
            batch.responses[i] = _response(session, amount, auditFee);
        }
        batch.charges = abi.encodePacked(session, count * (amount + auditFee));
        batch.window = InferenceWindow(
            device.addr,
            MODEL,
            1,
            MerkleTree.root(_leaves(batch)),
            count,
            keccak256(batch.charges),
            count * auditFee,
            amount,
            0
        );
        _certify(batch);
    }

    /// @dev Each response must have a session of its own.
    function _batchOf(InferenceResponse[] memory responses) internal view returns (Batch memory batch) {
        batch.responses = responses;
        batch.window = InferenceWindow(
            device.addr, MODEL, 1, MerkleTree.root(_leaves(batch)), uint32(responses.length), 0, 0, 0, 0
        );
        for (uint256 i = 0; i < responses.length; ++i) {
            InferenceResponse memory each = responses[i];
            batch.charges = abi.encodePacked(batch.charges, each.session, each.amount + each.auditFee);
            batch.window.auditFees += each.auditFee;
            if (each.amount > batch.window.amountLargest) batch.window.amountLargest = each.amount;
        }
        batch.window.chargesHash = keccak256(batch.charges);
        _certify(batch);
    }

    function _certifiers() internal view virtual returns (Account[3] memory) {
        return [_oracleAt(0), _oracleAt(1), _oracleAt(2)];
    }

    /// @dev The seed at position i is i + 1.
    function _certify(Batch memory batch) internal view {
        batch.id = _digest(
            "InferenceWindow(address device,bytes32 model,uint64 epoch,bytes32 root,uint32 count,bytes32 chargesHash,"
            "uint96 auditFees,uint96 amountLargest,bytes32 attestation)",
            abi.encode(batch.window)
        );
        batch.seedHashes = new bytes32[](3);
        batch.signatures = "";
        Account[3] memory keys = _certifiers();
        for (uint256 i = 0; i < 3; ++i) {
            batch.seedHashes[i] = keccak256(abi.encode(i + 1));
            batch.signatures = bytes.concat(batch.signatures, _ack(keys[i], batch, i));
        }
    }

    function _ack(Account memory key, Batch memory batch, uint256 position) internal view returns (bytes memory) {
        return signature(
            key.key,
            _digest("WindowAck(bytes32 window,bytes32 seedHash)", abi.encode(batch.id, batch.seedHashes[position]))
        );
    }

    /// @dev In ascending order of addresses.
    function _oracleAt(uint256 rank) internal view returns (Account memory found) {
        for (uint256 i = 0; i < oracles.length; ++i) {
            uint256 lower = 0;
            for (uint256 k = 0; k < oracles.length; ++k) {
                if (oracles[k].addr < oracles[i].addr) ++lower;
            }
            if (lower == rank) found = oracles[i];
        }
    }

    function _leaves(Batch memory batch) internal pure returns (bytes32[] memory leaves) {
        leaves = new bytes32[](batch.responses.length);
        for (uint256 i = 0; i < leaves.length; ++i) {
            leaves[i] = MerkleTree.leaf(abi.encode(batch.responses[i]));
        }
    }

    function _commit(Batch memory batch) internal returns (Batch memory) {
        vm.prank(provider.addr);
        inference.commit(batch.window, batch.charges, batch.seedHashes, batch.signatures);
        return batch;
    }

    function _fail(Batch memory batch, uint32 index, uint8 kind, uint32 promptTag) internal {
        _failWith(batch, index, AuditFailure(batch.id, batch.responses[index].request, kind, promptTag), _firstQuorum());
    }

    function _failWith(Batch memory batch, uint32 index, AuditFailure memory failure, uint256 bitmask) internal {
        bytes memory votes = _signFailure(failure, bitmask);
        bytes32[] memory path = MerkleTree.path(_leaves(batch), index);
        inference.fail(batch.window, batch.responses[index], index, path, failure, bitmask, votes);
    }

    function _failCall(Batch memory batch, uint32 index, uint8 kind, uint32 promptTag)
        internal
        view
        returns (bytes memory)
    {
        AuditFailure memory failure = AuditFailure(batch.id, batch.responses[index].request, kind, promptTag);
        bytes32[] memory path = MerkleTree.path(_leaves(batch), index);
        return abi.encodeCall(
            inference.fail, (batch.window, batch.responses[index], index, path, failure, 7, _signFailure(failure, 7))
        );
    }

    function _signFailure(AuditFailure memory failure, uint256 bitmask) private view returns (bytes memory) {
        return _quorum(
            _digest("AuditFailure(bytes32 window,bytes32 request,uint8 kind,uint32 promptTag)", abi.encode(failure)),
            bitmask
        );
    }

    function _signCleared(WindowUsage[] memory windows) internal view returns (bytes memory) {
        return _quorum(_digest("Cleared(bytes32 windowsHash)", abi.encode(keccak256(abi.encode(windows)))), 7);
    }

    function _usage(bytes32 id) private pure returns (WindowUsage[] memory windows) {
        windows = new WindowUsage[](1);
        windows[0] = WindowUsage(id, 200, 200, 5);
    }

    function _clearCall(bytes32 id) internal view returns (bytes memory) {
        return abi.encodeCall(clearing.clear, (_usage(id), 7, _signCleared(_usage(id))));
    }

    function _clear(bytes32 id) internal {
        clearing.clear(_usage(id), 7, _signCleared(_usage(id)));
    }

    /// @dev Clears the oldest window, waits for its hold and releases it.
    function _pay(bytes32 id) internal {
        _clear(id);
        skip(HOLD_S + 1);
        inference.release(id);
    }

    function _fundReserve(uint96 amount) internal {
        _fundCredit(provider.addr, amount);
        vm.prank(provider.addr);
        inference.fundReserve(amount);
    }

    function _reserve() internal view returns (uint96 reserve) {
        (, reserve,,,,) = inference.accountOf(provider.addr);
    }

    function _debt() internal view returns (uint96 debt) {
        (,,, debt,,) = inference.accountOf(provider.addr);
    }

    function _suspended() internal view returns (bool) {
        (,,,,, uint40 until) = inference.accountOf(provider.addr);
        return until >= _now();
    }

    function _heldPay(bytes32 id) internal view returns (uint96 pay) {
        (,,, pay,,) = inference.windowOf(id);
    }

    function _balance(bytes32 session) internal view returns (uint96 balance) {
        (,,, balance,) = inference.sessionOf(session);
    }
}
