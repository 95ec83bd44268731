// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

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

    struct Batch {
        bytes32 id;
        InferenceWindow window;
        InferenceResponse[] responses;
        bytes charges;
        bytes32[] seedHashes;
        bytes signatures;
    }

    IInferenceMarket internal inference;
    address internal oraclePay;
    uint64 private _counter;

    function setUp() public virtual override {
        super.setUp();
        oraclePay = makeAddr("oracle pay");
        inference = IInferenceMarket(deploy("InferenceMarket.sol:InferenceMarket", abi.encode(_wiring(), _params())));
        vm.startPrank(governor.addr);
        vault.addModule(address(inference));
        stake.addModule(address(inference), StakeRole.MARKET);
        vm.stopPrank();
        skip(6 days);
        vm.prank(provider.addr);
        inference.join();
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

    /// @dev The three oracles with the lowest addresses acknowledge; the seed at position i is i + 1.
    function _certify(Batch memory batch) internal view {
        batch.id = _digest(
            "InferenceWindow(address device,bytes32 model,uint64 epoch,bytes32 root,uint32 count,bytes32 chargesHash,"
            "uint96 auditFees,uint96 amountLargest,bytes32 attestation)",
            abi.encode(batch.window)
        );
        batch.seedHashes = new bytes32[](3);
        batch.signatures = "";
        for (uint256 i = 0; i < 3; ++i) {
            batch.seedHashes[i] = keccak256(abi.encode(i + 1));
            batch.signatures = bytes.concat(batch.signatures, _ack(_oracleAt(i), batch, i));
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
        bytes memory votes = _quorum(
            _digest("AuditFailure(bytes32 window,bytes32 request,uint8 kind,uint32 promptTag)", abi.encode(failure)),
            bitmask
        );
        bytes32[] memory path = MerkleTree.path(_leaves(batch), index);
        inference.fail(batch.window, batch.responses[index], index, path, failure, bitmask, votes);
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
