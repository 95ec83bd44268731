// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IPermit2} from "../../src/interfaces/IPermit2.sol";
import {LaneWorld} from "../LaneWorld.sol";
import {IERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Permit.sol";

interface IUptoProxy {
    struct Witness {
        address to;
        address facilitator;
        uint256 validAfter;
    }

    struct EIP2612Permit {
        uint256 value;
        uint256 deadline;
        bytes32 r;
        bytes32 s;
        uint8 v;
    }

    error UnauthorizedFacilitator();
    error PaymentTooEarly();
    error Permit2612AmountMismatch();

    function settle(
        IPermit2.PermitTransferFrom calldata permit,
        uint256 amount,
        address owner,
        Witness calldata witness,
        bytes calldata signature
    ) external;

    function settleWithPermit(
        EIP2612Permit calldata permit2612,
        IPermit2.PermitTransferFrom calldata permit,
        uint256 amount,
        address owner,
        Witness calldata witness,
        bytes calldata signature
    ) external;
}

/// @title What x402's `upto` promises its payers, kept by the development chains' stand-ins at the canonical addresses
contract UptoProxyStandInTest is LaneWorld {
    IPermit2 private constant PERMIT2 = IPermit2(0x000000000022D473030F116dDEE9F6B43aC78BA3);
    address private constant SHOP = address(0x5409);
    uint256 private constant NONCE = 77;

    IUptoProxy private _proxy;
    IPermit2.PermitTransferFrom private _permit;
    IUptoProxy.Witness private _witness;

    function setUp() public override {
        super.setUp();
        vm.etch(address(PERMIT2), address(permit2).code);
        _proxy = IUptoProxy(deploy("UptoProxyStandIn.sol:UptoProxyStandIn", ""));
        _permit =
            IPermit2.PermitTransferFrom(IPermit2.TokenPermissions(address(dollar), AMOUNT), NONCE, _now() + 1 hours);
        _witness = IUptoProxy.Witness(SHOP, matcher.addr, 0);
    }

    function test_settle_movesWhatTheFacilitatorSaysOnce() public {
        _approve();
        _settle(matcher.addr, PRICE, "");
        assertEq(dollar.balanceOf(SHOP), PRICE);
        _settle(matcher.addr, 1, abi.encodeWithSignature("InvalidNonce()"));
    }

    function test_settle_refusesWhatWasNotSignedFor() public {
        _approve();
        _settle(stranger.addr, PRICE, abi.encodeWithSelector(IUptoProxy.UnauthorizedFacilitator.selector));
        _settle(matcher.addr, AMOUNT + 1, abi.encodeWithSignature("InvalidAmount(uint256)", AMOUNT));
        bytes memory signed = _signed();
        _witness.to = stranger.addr;
        vm.expectRevert(abi.encodeWithSignature("InvalidSigner()"));
        vm.prank(matcher.addr);
        _proxy.settle(_permit, PRICE, consumer.addr, _witness, signed);
    }

    function test_settle_refusesTooEarlyAndTooLate() public {
        _approve();
        _witness.validAfter = _now() + 1;
        _settle(matcher.addr, PRICE, abi.encodeWithSelector(IUptoProxy.PaymentTooEarly.selector));
        vm.warp(_permit.deadline + 1);
        _settle(matcher.addr, PRICE, abi.encodeWithSignature("SignatureExpired(uint256)", _permit.deadline));
    }

    function test_settleWithPermit_needsNoApprovalBefore() public {
        IUptoProxy.EIP2612Permit memory allowed = _permit2612(AMOUNT);
        bytes memory signed = _signed();
        vm.prank(matcher.addr);
        _proxy.settleWithPermit(allowed, _permit, PRICE, consumer.addr, _witness, signed);
        assertEq(dollar.balanceOf(SHOP), PRICE);
        allowed = _permit2612(AMOUNT - 1);
        vm.expectRevert(abi.encodeWithSelector(IUptoProxy.Permit2612AmountMismatch.selector));
        vm.prank(matcher.addr);
        _proxy.settleWithPermit(allowed, _permit, PRICE, consumer.addr, _witness, signed);
    }

    function _approve() private {
        vm.prank(consumer.addr);
        dollar.approve(address(PERMIT2), AMOUNT);
    }

    /// @param refusal empty where it is to succeed
    function _settle(address by, uint256 amount, bytes memory refusal) private {
        bytes memory signed = _signed();
        if (refusal.length > 0) vm.expectRevert(refusal);
        vm.prank(by);
        _proxy.settle(_permit, amount, consumer.addr, _witness, signed);
    }

    /// @dev As a wallet reads the types, not as the contract writes them.
    function _signed() private view returns (bytes memory) {
        bytes memory permissions = "TokenPermissions(address token,uint256 amount)";
        bytes memory witness = "Witness(address to,address facilitator,uint256 validAfter)";
        bytes32 permitType = keccak256(
            bytes.concat(
                "PermitWitnessTransferFrom(TokenPermissions permitted,address spender,uint256 nonce,uint256 deadline,",
                "Witness witness)",
                permissions,
                witness
            )
        );
        bytes32 structHash = keccak256(
            abi.encode(
                permitType,
                keccak256(abi.encode(keccak256(permissions), _permit.permitted)),
                address(_proxy),
                _permit.nonce,
                _permit.deadline,
                keccak256(abi.encode(keccak256(witness), _witness))
            )
        );
        bytes32 domain = keccak256(
            abi.encode(
                keccak256("EIP712Domain(string name,uint256 chainId,address verifyingContract)"),
                keccak256("Permit2"),
                block.chainid,
                address(PERMIT2)
            )
        );
        return signature(consumer.key, keccak256(abi.encodePacked(hex"1901", domain, structHash)));
    }

    function _permit2612(uint256 value) private view returns (IUptoProxy.EIP2612Permit memory) {
        bytes32 structHash = keccak256(
            abi.encode(
                keccak256("Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)"),
                consumer.addr,
                address(PERMIT2),
                value,
                IERC20Permit(address(dollar)).nonces(consumer.addr),
                _permit.deadline
            )
        );
        (uint8 v, bytes32 r, bytes32 s) =
            vm.sign(consumer.key, keccak256(abi.encodePacked(hex"1901", dollar.DOMAIN_SEPARATOR(), structHash)));
        return IUptoProxy.EIP2612Permit(value, _permit.deadline, r, s, v);
    }
}
