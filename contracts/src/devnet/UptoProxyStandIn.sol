// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IPermit2} from "../interfaces/IPermit2.sol";
import {IERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Permit.sol";

/// @title Stands in for x402's UptoPermit2Proxy at its address on development chains; elsewhere the canonical one does it
/// @notice Written from its published interface and the specification of x402's scheme `upto` on EVM. A payer signs a
/// maximum, to whom it goes and who may move it; that one then moves as much of it as he says, once.
contract UptoProxyStandIn {
    /// @dev What the payer signs besides Permit2's own members.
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

    /// @notice Only the facilitator named in the payer's signature may transfer the funds.
    error UnauthorizedFacilitator();
    /// @notice The payment is valid only after its validAfter (chain time, seconds).
    error PaymentTooEarly();
    /// @notice The token permit's amount must equal the payment's maximum.
    error Permit2612AmountMismatch();

    event Settled();
    event SettledWithPermit();

    IPermit2 public constant PERMIT2 = IPermit2(0x000000000022D473030F116dDEE9F6B43aC78BA3);
    bytes32 public constant WITNESS_TYPEHASH = keccak256("Witness(address to,address facilitator,uint256 validAfter)");
    string public constant WITNESS_TYPE_STRING = "Witness witness)TokenPermissions(address token,uint256 amount)"
        "Witness(address to,address facilitator,uint256 validAfter)";

    /// @notice Moves `amount`, at most what is permitted, from `owner` to the witness's `to`. Only its facilitator.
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

    /// @notice As `settle`, after the token was told by `permit2612` that Permit2 may move the owner's money. Where that
    /// fails an allowance may be there all the same.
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
