// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {IAnswerRouter, Question} from "./IAnswerRouter.sol";

/// @title The functions of the second router, AnswerRouterV2, for askers
/// @notice AnswerRouterV2 has all functions and events of AnswerRouter, with these differences:
/// - Oracles read the choices in several orderings, and the answer is DECIDED only if all orderings agree. The fee pays
///   for each ordering. Equal choices, and choices with control characters, are refused.
/// - A text that was truncated at the question's limit has the status CUT.
/// - A refund calls the receiver too, with the status REFUNDED.
/// - A callback that failed can be repeated.
/// - A model that too many oracles have declined is refused before any payment.
interface IAnswerRouterV2 is IAnswerRouter {
    /// @notice Two choices are equal.
    error DuplicateChoice(uint256 first, uint256 second);
    /// @notice Choice number `index` has a line break, a tab or another byte below 0x20.
    error ControlCharacterInChoice(uint256 index);
    /// @notice `minLead` exceeds `max` thousandths of a logit. For a TEXT question, `max` is 0.
    error WrongLead(uint256 got, uint256 max);
    /// @notice There is no callback to repeat: it never failed, or it has since succeeded.
    error NoCallbackDue(bytes32 id);
    /// @notice The receiver reverted or ran out of gas again. The callback can still be repeated.
    error CallbackFailedAgain(bytes32 id, address receiver);
    /// @notice Too many oracles have declined this model, for example because they must read its weights from disk.
    error ModelRefused(bytes32 model);

    /// @notice Records a question's `minLead`. Follows `Asked` in the same transaction, unless the minimum lead is 0.
    event LeadDemanded(bytes32 indexed id, uint16 minLead);
    event CallbackRepeated(bytes32 indexed id, address indexed receiver);

    /// @notice Like `ask`, for the same fee, but the answer is UNDECIDED unless its logit exceeds that of every other
    /// answer by more than `minLead`. Anyone may call it. Reverts as `ask` does, and if `minLead` is above its limit (0
    /// for a text).
    /// @param minLead in thousandths of a logit, up to 10,000. For example, 2,197 demands odds of 9 to 1.
    function askWithLead(Question calldata question, uint16 minLead) external returns (bytes32 id);

    /// @notice Repeats a failed callback. Anyone may call it, at any time. The receiver gets all the gas of this call.
    /// Reverts if no callback is due, the gas does not cover the question's `callbackGas`, or the callback fails again.
    function repeatCallback(bytes32 id) external;

    /// @notice Returns whether the callback has failed, and has not succeeded since.
    function isCallbackDue(bytes32 id) external view returns (bool);

    /// @notice Returns whether so many oracles have declined this model in the current epoch that the rest cannot form
    /// a quorum. If so, `ask` and `feeOf` revert. Only explicit declines count, so false does not mean that any oracle
    /// has loaded the model.
    function isRefused(bytes32 model) external view returns (bool);
}
