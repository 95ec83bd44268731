// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/ERC20Permit.sol";
import {SignatureChecker} from "@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol";

/// @title A worthless dollar for test networks: 6 decimals, EIP-2612, EIP-3009, and a faucet open to all
/// @notice Behaves like widely used stablecoins. The EIP-712 domain has the token's name and version "1".
contract TestDollar is ERC20Permit {
    /// @notice The amount exceeds the faucet's limit of `want` per call. Request less, in several calls if needed.
    error FaucetCapExceeded(uint256 got, uint256 want);
    /// @notice This nonce was used or cancelled: sign with another one.
    error AuthorizationAlreadyUsed(address authorizer, bytes32 nonce);
    /// @notice The authorization is valid only after `want` (chain time, seconds). Wait, or sign an earlier validAfter.
    error AuthorizationNotYetValid(uint256 got, uint256 want);
    /// @notice The authorization expired at `want` (chain time, seconds). Sign a new one.
    error AuthorizationExpired(uint256 got, uint256 want);
    /// @notice `authorizer` did not sign these values for this token and chain.
    error InvalidAuthorization(address authorizer);
    /// @notice The caller of `receiveWithAuthorization` is not the payee. This check prevents front-running.
    error CallerMustBePayee(address got, address want);

    event AuthorizationUsed(address indexed authorizer, bytes32 indexed nonce);
    event AuthorizationCanceled(address indexed authorizer, bytes32 indexed nonce);

    /// @notice The EIP-712 type hash for `transferWithAuthorization`.
    bytes32 public constant TRANSFER_WITH_AUTHORIZATION_TYPEHASH = keccak256(
        "TransferWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,"
        "bytes32 nonce)"
    );
    /// @notice The EIP-712 type hash for `receiveWithAuthorization`.
    bytes32 public constant RECEIVE_WITH_AUTHORIZATION_TYPEHASH = keccak256(
        "ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,"
        "bytes32 nonce)"
    );
    /// @notice The EIP-712 type hash for `cancelAuthorization`.
    bytes32 public constant CANCEL_AUTHORIZATION_TYPEHASH =
        keccak256("CancelAuthorization(address authorizer,bytes32 nonce)");

    /// @notice The maximum amount of one `faucet` call: 10,000 test dollars.
    uint256 public constant FAUCET_MAX = 10_000e6;

    /// @notice True once a nonce is used or cancelled. It therefore does not prove that a payment happened.
    mapping(address authorizer => mapping(bytes32 nonce => bool)) public authorizationState;

    constructor() ERC20("Assay Test Dollar (worthless)", "TESTUSD") ERC20Permit("Assay Test Dollar (worthless)") {}

    /// @notice Returns the token's number of decimals.
    function decimals() public pure override returns (uint8) {
        return 6;
    }

    /// @notice Returns the version of the EIP-712 domain.
    function version() external pure returns (string memory) {
        return "1";
    }

    /// @notice Mints `amount` for `to`. Anyone may call it, any number of times. Reverts above FAUCET_MAX.
    function faucet(address to, uint256 amount) external virtual {
        if (amount > FAUCET_MAX) revert FaucetCapExceeded(amount, FAUCET_MAX);
        _mint(to, amount);
    }

    /// @notice Makes a transfer that `from` signed (EIP-3009). Anyone may call it. Reverts if the signature is invalid,
    /// the time is outside the validity period, the nonce is used, or the balance is too small.
    function transferWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external {
        bytes32 typehash = TRANSFER_WITH_AUTHORIZATION_TYPEHASH;
        bytes32 digest = _authorizationDigest(typehash, from, to, value, validAfter, validBefore, nonce);
        _requireSigner(from, digest, v, r, s);
        _execute(from, to, value, validAfter, validBefore, nonce);
    }

    /// @notice Like the overload above, with the signature as bytes. `from` may be an ERC-1271 wallet.
    function transferWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        bytes calldata signature
    ) external {
        bytes32 typehash = TRANSFER_WITH_AUTHORIZATION_TYPEHASH;
        bytes32 digest = _authorizationDigest(typehash, from, to, value, validAfter, validBefore, nonce);
        _requireSigner(from, digest, signature);
        _execute(from, to, value, validAfter, validBefore, nonce);
    }

    /// @notice Like `transferWithAuthorization`, but with its own EIP-712 type, and only `to` may call it.
    function receiveWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external {
        if (msg.sender != to) revert CallerMustBePayee(msg.sender, to);
        bytes32 typehash = RECEIVE_WITH_AUTHORIZATION_TYPEHASH;
        bytes32 digest = _authorizationDigest(typehash, from, to, value, validAfter, validBefore, nonce);
        _requireSigner(from, digest, v, r, s);
        _execute(from, to, value, validAfter, validBefore, nonce);
    }

    /// @notice Like the overload above, with the signature as bytes. `from` may be an ERC-1271 wallet.
    function receiveWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        bytes calldata signature
    ) external {
        if (msg.sender != to) revert CallerMustBePayee(msg.sender, to);
        bytes32 typehash = RECEIVE_WITH_AUTHORIZATION_TYPEHASH;
        bytes32 digest = _authorizationDigest(typehash, from, to, value, validAfter, validBefore, nonce);
        _requireSigner(from, digest, signature);
        _execute(from, to, value, validAfter, validBefore, nonce);
    }

    /// @notice Cancels a nonce with the authorizer's signature. Anyone may call it. Reverts if the signature is invalid
    /// or the nonce is already used or cancelled.
    function cancelAuthorization(address authorizer, bytes32 nonce, uint8 v, bytes32 r, bytes32 s) external {
        _requireSigner(authorizer, _cancelDigest(authorizer, nonce), v, r, s);
        _cancel(authorizer, nonce);
    }

    /// @notice Like the overload above, with the signature as bytes.
    function cancelAuthorization(address authorizer, bytes32 nonce, bytes calldata signature) external {
        _requireSigner(authorizer, _cancelDigest(authorizer, nonce), signature);
        _cancel(authorizer, nonce);
    }

    function _execute(address from, address to, uint256 value, uint256 validAfter, uint256 validBefore, bytes32 nonce)
        private
    {
        if (block.timestamp <= validAfter) revert AuthorizationNotYetValid(block.timestamp, validAfter);
        if (block.timestamp >= validBefore) revert AuthorizationExpired(block.timestamp, validBefore);
        _useAuthorization(from, nonce);
        emit AuthorizationUsed(from, nonce);
        _transfer(from, to, value);
    }

    function _cancel(address authorizer, bytes32 nonce) private {
        _useAuthorization(authorizer, nonce);
        emit AuthorizationCanceled(authorizer, nonce);
    }

    function _useAuthorization(address authorizer, bytes32 nonce) private {
        if (authorizationState[authorizer][nonce]) revert AuthorizationAlreadyUsed(authorizer, nonce);
        authorizationState[authorizer][nonce] = true;
    }

    function _authorizationDigest(
        bytes32 typehash,
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce
    ) private view returns (bytes32) {
        return _hashTypedDataV4(keccak256(abi.encode(typehash, from, to, value, validAfter, validBefore, nonce)));
    }

    function _cancelDigest(address authorizer, bytes32 nonce) private view returns (bytes32) {
        return _hashTypedDataV4(keccak256(abi.encode(CANCEL_AUTHORIZATION_TYPEHASH, authorizer, nonce)));
    }

    /// @dev Like USDC 2.2, it uses ERC-1271 for an account with code, regardless of the signature's form.
    function _requireSigner(address from, bytes32 digest, uint8 v, bytes32 r, bytes32 s) private view {
        bool valid = SignatureChecker.isValidSignatureNow(from, digest, abi.encodePacked(r, s, v));
        if (!valid) revert InvalidAuthorization(from);
    }

    function _requireSigner(address from, bytes32 digest, bytes calldata signature) private view {
        if (!SignatureChecker.isValidSignatureNowCalldata(from, digest, signature)) revert InvalidAuthorization(from);
    }
}
