// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Oracles' statements to AnswerRouterV2 that they cannot answer with a model
/// @notice The router refuses a model only if too few oracles remain for a quorum. The declining oracles could already
/// leave that model's questions unanswered, so they gain no new power. A statement is valid for one epoch, and oracles
/// repeat it after the committee changes.
interface IModelDeclines {
    /// @notice The statement is not signed by a key of the current committee, or that key was removed.
    error NotInCommittee(address key, uint64 epoch);
    /// @notice The statement's number is not the next one for this key and model. Numbers start at 1 in each epoch.
    error WrongStatementNumber(uint32 got, uint32 want);

    event ModelDeclined(bytes32 indexed model, address indexed key, uint64 epoch, bool isDeclined);

    /// @notice Records an oracle's next statement about a model. Anyone may call it. Reverts unless the signer is a key
    /// of the current committee that is not removed, and `number` is that key's last number plus 1.
    /// @param number an odd number declines the model, and an even number withdraws the decline
    /// @param signature the oracle key's signature over the EIP-712 struct `ModelDecline(uint64 epoch,bytes32
    /// model,uint32 number)`
    function decline(bytes32 model, uint32 number, bytes calldata signature) external;

    /// @notice Returns the number of the key's last statement about the model in the epoch, or 0 if there is none.
    function lastDecline(uint64 epoch, bytes32 model, address key) external view returns (uint32);
}
