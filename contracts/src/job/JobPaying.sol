// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Order, Payment} from "../interfaces/AssayTypes.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Lanes} from "../libraries/Lanes.sol";
import {JobBook} from "./JobBook.sol";
import {SignatureChecker} from "@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol";

/// @title Collects a consumer's payment into escrow, using the Order's payment method (`lane`)
abstract contract JobPaying is JobBook {
    /// @dev Length of the permit signature. In an EIP2612 payment, the Order's signature follows these bytes.
    uint256 private constant PERMIT_BYTES = 65;

    /// @dev Moves `amount` from the consumer into escrow. Call this after all writes to the job; only refunds and stake
    /// locks may follow. PRIOR_BALANCE and EIP2612 payments are not bound to an Order, so the consumer must sign the
    /// Order or be the caller.
    function _collect(
        Order calldata order,
        bytes32 structHash,
        bytes32 orderHash,
        uint96 amount,
        Payment calldata payment
    ) internal {
        address consumer = order.consumer;
        uint8 lane = order.lane;
        if (lane == Lanes.PRIOR_BALANCE) {
            if (!_isAuthorised(consumer, orderHash, payment.signature)) revert WrongConsumerSignature(consumer);
            ITokenVault(vault).takeCredit(consumer, amount);
            return;
        }
        if (lane > Lanes.DEPOSIT) revert UnsupportedLane(lane);
        if (lane == Lanes.EIP2612) {
            bytes calldata combined = payment.signature;
            bytes calldata signature = combined.length < PERMIT_BYTES ? combined : combined[PERMIT_BYTES:];
            if (!_isAuthorised(consumer, orderHash, signature)) revert WrongConsumerSignature(consumer);
        }
        ITokenVault(vault).collect(lane, structHash, consumer, amount, payment);
    }

    /// @dev Returns whether the consumer is the caller or signed the Order.
    function _isAuthorised(address consumer, bytes32 orderHash, bytes calldata signature) internal view returns (bool) {
        return msg.sender == consumer || SignatureChecker.isValidSignatureNowCalldata(consumer, orderHash, signature);
    }

    function _tryTakeCredit(address consumer, uint96 amount) internal returns (bool) {
        try ITokenVault(vault).takeCredit(consumer, amount) {
            return true;
        } catch {
            return false;
        }
    }
}
