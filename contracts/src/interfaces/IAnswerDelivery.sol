// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerStatus, IAnswerRouter} from "../answer/kit/IAnswerRouter.sol";

/// @title The AnswerRouter as oracles and governance see it
/// @notice The router holds the fees itself and is no module of the vault. It can therefore be added to a network
/// without a proposal, and a fault in it cannot reach other funds.
///
/// Constructor: `AnswerRouter(address token, address committee, address oracleStake, address governor, Terms terms)`.
/// AnswerRouterV2 has the same one.
interface IAnswerDelivery is IAnswerRouter {
    /// @notice Amounts are in token base units. A change applies to later questions.
    struct Terms {
        /// @dev For each of an oracle's passes over a question: once, and for each byte of the prompt and the choices.
        uint32 oracleFee;
        uint32 byteFee;
        /// @dev For each million gas that delivering may take, including the callback.
        uint32 gasFee;
        /// @dev For whoever bought the provider's answer.
        uint32 providerFee;
        /// @dev From a minute to a day.
        uint32 timeoutS;
    }

    /// @notice What 2f+1 oracles sign, as the EIP-712 struct
    /// `ModelAnswer(bytes32 id,uint8 status,int256 number,bytes32 textHash,address provider)`.
    struct Outcome {
        bytes32 id;
        AnswerStatus status;
        int256 number;
        bytes text;
        address provider;
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice A question's timeout must be from a minute to a day.
    error WrongAnswerTimeout(uint32 got);
    /// @notice The transaction has too little gas left to give the callback its whole limit.
    error NotEnoughGas(uint256 got, uint256 want);
    /// @notice The oracles of this epoch have no fees to share.
    error NoOracleFees(uint64 epoch);

    event AnswerTermsChanged(Terms terms);
    event OracleFeesPaid(uint64 indexed epoch, address indexed key, address indexed payee, uint96 amount);

    /// @notice Stores the answer, pays the provider's fee and calls the receiver. Anyone may send it.
    /// @param bitmask and `signatures` are those of the current committee, as `IOracleCommittee.verify` takes them
    function deliver(Outcome calldata outcome, uint256 bitmask, bytes calldata signatures) external;

    /// @notice Sends an epoch's fees, in equal shares, to the operators of its keys that are not removed. A share that
    /// the token refuses stays for the next call. Anyone may send it.
    function payOracles(uint64 epoch) external;

    /// @notice Only the governor.
    function setTerms(Terms calldata terms_) external;

    /// @notice The questions that were ever asked.
    function count() external view returns (uint256);
    function terms() external view returns (Terms memory);
    function oracleFeesOf(uint64 epoch) external view returns (uint96);
    function digestOf(Outcome calldata outcome) external view returns (bytes32);
    function committee() external view returns (address);
    function oracleStake() external view returns (address);
    function governor() external view returns (address);
}
