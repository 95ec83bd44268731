// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IPermit2} from "../interfaces/IPermit2.sol";
import {IERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Permit.sol";

/// @title A substitute for x402's UptoPermit2Proxy at its address on development chains
/// @notice Other chains use the canonical contract. This one is based on its published interface and on the
/// specification of x402's `upto` scheme for EVM. A payer signs a maximum amount, a recipient and a facilitator. The
/// facilitator can then make one transfer of any amount up to the maximum.
contract UptoProxyStandIn {
    /// @dev The fields that the payer signs in addition to Permit2's own.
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

    /// @notice The caller is not the facilitator named in the payer's signature.
    error UnauthorizedFacilitator();
    /// @notice The payment is not valid yet: the time is before its `validAfter` (chain time, seconds).
    error PaymentTooEarly();
    /// @notice The token permit's amount differs from the payment's maximum.
    error Permit2612AmountMismatch();

    event Settled();
    event SettledWithPermit();

    /// @notice The canonical address of Permit2.
    IPermit2 public constant PERMIT2 = IPermit2(0x000000000022D473030F116dDEE9F6B43aC78BA3);
    /// @notice The EIP-712 type hash of `Witness`.
    bytes32 public constant WITNESS_TYPEHASH = keccak256("Witness(address to,address facilitator,uint256 validAfter)");
    /// @notice The witness part of the EIP-712 type string that is passed to Permit2.
    string public constant WITNESS_TYPE_STRING = "Witness witness)TokenPermissions(address token,uint256 amount)"
        "Witness(address to,address facilitator,uint256 validAfter)";

    /// @notice Transfers `amount` from `owner` to `witness.to`. Only the witness's facilitator may call it. Reverts
    /// before `witness.validAfter`, or if Permit2 rejects the transfer, for example because `amount` exceeds the
    /// permit.
    function settle(
        IPermit2.PermitTransferFrom calldata permit,
        uint256 amount,
        address owner,
        Witness calldata witness,
        bytes calldata signature
    ) external {
        _settle(permit, amount, owner, witness, signature);
        emit Settled();
    }

    /// @notice Like `settle`, but first submits `permit2612` to approve Permit2 for the owner's tokens. A failed
    /// approval is ignored, because the allowance may already exist. Also reverts if the two permits' amounts differ.
    function settleWithPermit(
        EIP2612Permit calldata permit2612,
        IPermit2.PermitTransferFrom calldata permit,
        uint256 amount,
        address owner,
        Witness calldata witness,
        bytes calldata signature
    ) external {
        if (permit2612.value != permit.permitted.amount) revert Permit2612AmountMismatch();
        try IERC20Permit(permit.permitted.token)
            .permit(
                owner, address(PERMIT2), permit2612.value, permit2612.deadline, permit2612.v, permit2612.r, permit2612.s
            ) {}
            catch {}
        _settle(permit, amount, owner, witness, signature);
        emit SettledWithPermit();
    }

    function _settle(
        IPermit2.PermitTransferFrom calldata permit,
        uint256 amount,
        address owner,
        Witness calldata witness,
        bytes calldata signature
    ) private {
        if (msg.sender != witness.facilitator) revert UnauthorizedFacilitator();
        if (block.timestamp < witness.validAfter) revert PaymentTooEarly();
        PERMIT2.permitWitnessTransferFrom(
            permit,
            IPermit2.SignatureTransferDetails(witness.to, amount),
            owner,
            keccak256(abi.encode(WITNESS_TYPEHASH, witness)),
            WITNESS_TYPE_STRING,
            signature
        );
    }
}
