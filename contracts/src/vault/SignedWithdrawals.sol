// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ISignedWithdrawals} from "../interfaces/ISignedWithdrawals.sol";
import {ITokenVault, ModuleState} from "../interfaces/ITokenVault.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";
import {SignatureChecker} from "@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol";

/// @title SignedWithdrawals: documented on its interface, ISignedWithdrawals
contract SignedWithdrawals is ISignedWithdrawals {
    bytes32 private constant TYPE_HASH =
        keccak256("Withdrawal(address account,address recipient,uint256 amount,bytes32 nonce,uint40 deadline)");

    address public immutable vault;
    mapping(address account => mapping(bytes32 nonce => bool)) public isUsed;

    constructor(ITokenVault vault_) {
        vault = address(vault_);
    }

    function withdraw(
        address account,
        address recipient,
        uint256 amount,
        bytes32 nonce,
        uint40 deadline,
        bytes calldata signature
    ) external {
        if (block.timestamp > deadline) revert WithdrawalExpired(deadline);
        if (isUsed[account][nonce]) revert WithdrawalNonceUsed(account, nonce);
        _requireNotNetworkContract(account);
        if (recipient != account) _requireNotNetworkContract(recipient);
        _requireSigned(
            account, keccak256(abi.encode(TYPE_HASH, account, recipient, amount, nonce, deadline)), signature
        );

        isUsed[account][nonce] = true;
        emit CreditWithdrawn(account, recipient, nonce, amount);
        // The vault pays out only its caller's own credit.
        ITokenVault(vault).takeCredit(account, amount);
        ITokenVault(vault).giveCredit(address(this), amount);
        ITokenVault(vault).withdraw(recipient, amount);
    }

    /// @dev Rejects the token, the vault and its modules. A module's credit belongs to its users, and tokens that are
    /// sent to any of these contracts are lost.
    function _requireNotNetworkContract(address party) private view {
        (ModuleState state,) = ITokenVault(vault).moduleOf(party);
        if (state != ModuleState.NONE || party == vault || party == ITokenVault(vault).token()) {
            revert NetworkContract(party);
        }
    }

    /// @dev Accepts a signature by an EIP-7702 account's own key even if the delegated code would reject it, because
    /// that key can call the vault directly.
    function _requireSigned(address account, bytes32 structHash, bytes calldata signature) private view {
        bytes32 digest = MessageHashUtils.toTypedDataHash(AssayHash.domainOf(address(this)), structHash);
        (address signer, ECDSA.RecoverError fault,) = ECDSA.tryRecoverCalldata(digest, signature);
        if (fault == ECDSA.RecoverError.NoError && signer == account) return;
        if (!SignatureChecker.isValidSignatureNowCalldata(account, digest, signature)) {
            revert WithdrawalNotSigned(account);
        }
    }
}
