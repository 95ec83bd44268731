// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerStatus, IAnswerRouter} from "../answer/kit/IAnswerRouter.sol";

/// @title The AnswerRouter's functions for oracles and governance
/// @notice The router holds the fees itself and is not a module of the vault. It can therefore be added to a network
/// without a governance proposal, and a fault in it cannot reach other funds.
///
/// Constructor: `AnswerRouter(address token, address committee, address oracleStake, address governor, Terms terms)`.
/// AnswerRouterV2 has the same constructor.
interface IAnswerDelivery is IAnswerRouter {
    /// @notice The router's fees and timeout. Amounts are in token base units. A change applies only to later
    /// questions.
    struct Terms {
        /// @dev Each model run over a question costs `oracleFee`, plus `byteFee` for each byte of the prompt and the
        /// choices. AnswerRouterV2 charges 2 runs for two choices, 3 for more, and 1 for a question without choices.
        uint32 oracleFee;
        uint32 byteFee;
        /// @dev The fee per million gas, charged on the delivery's gas allowance, including the callback's.
        uint32 gasFee;
        /// @dev The fee paid to `Outcome.provider`, the account that bought the provider's answer.
        uint32 providerFee;
        /// @dev The time to answer a question, from one minute to one day.
        uint32 timeoutS;
    }

    /// @notice The answer that a quorum of oracles signs, as the EIP-712 struct
    /// `ModelAnswer(bytes32 id,uint8 status,int256 number,bytes32 textHash,address provider)`.
    struct Outcome {
        bytes32 id;
        AnswerStatus status;
        int256 number;
        bytes text;
        address provider;
    }

    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The timeout is shorter than one minute or longer than one day.
    error WrongAnswerTimeout(uint32 got);
    /// @notice The transaction has too little gas left to give the callback its whole limit.
    error NotEnoughGas(uint256 got, uint256 want);
    /// @notice The epoch has less than one base unit of fees for each oracle, or all its oracle keys are removed.
    error NoOracleFees(uint64 epoch);

    event AnswerTermsChanged(Terms terms);
    event OracleFeesPaid(uint64 indexed epoch, address indexed key, address indexed payee, uint96 amount);

    /// @notice Stores the answer, pays the provider's fee and calls the receiver. If there is no provider or the
    /// transfer fails, the oracles get that fee. Anyone may call it. Reverts if the question is not open or has
    /// expired, the answer is out of bounds, the signatures are invalid, or too little gas is left for the callback. A
    /// failing callback does not revert the delivery.
    /// @param bitmask the signers in the current committee; see `IOracleCommittee.verify` for this and `signatures`
    function deliver(Outcome calldata outcome, uint256 bitmask, bytes calldata signatures) external;

    /// @notice Transfers an epoch's fees, in equal shares, to the operators of the committee's keys that are not
    /// removed. A share whose transfer fails stays in the epoch's fees for the next call. Anyone may call it. Reverts
    /// if every key is removed or a share would be zero.
    function payOracles(uint64 epoch) external;

    /// @notice Sets the fees and the timeout for later questions. Only the governor may call it. Reverts unless the
    /// timeout is from one minute to one day.
    function setTerms(Terms calldata terms_) external;

    /// @notice Returns the number of questions ever asked.
    function count() external view returns (uint256);

    /// @notice Returns the terms for new questions.
    function terms() external view returns (Terms memory);

    /// @notice Returns an epoch's fees that `payOracles` has not paid yet.
    function oracleFeesOf(uint64 epoch) external view returns (uint96);

    /// @notice Returns the EIP-712 digest that oracles sign for an outcome.
    function digestOf(Outcome calldata outcome) external view returns (bytes32);

    /// @notice Returns the OracleCommittee that verifies the signatures.
    function committee() external view returns (address);

    /// @notice Returns the contract that maps oracle keys to their operators.
    function oracleStake() external view returns (address);

    /// @notice Returns the account that may call `setTerms`.
    function governor() external view returns (address);
}
