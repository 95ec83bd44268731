// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IContractFactory} from "../interfaces/IContractFactory.sol";

/// @title ContractFactory: documented on its interface, IContractFactory
contract ContractFactory is IContractFactory {
    /// @dev Init code of the proxy. The proxy's 8-byte runtime code deploys its calldata as a new contract.
    /// Init code: 67 36..f0 (push the runtime code), 3d 52 (store it at 0), 60 08 60 18 f3 (return bytes 24 to 31).
    /// Runtime code: 36 3d 3d 37 (copy the calldata to memory), 36 3d 34 f0 (CREATE from that copy, with the call
    /// value).
    bytes private constant PROXY = hex"67363d3d37363d34f03d5260086018f3";
    bytes32 private constant PROXY_HASH = keccak256(PROXY);

    function deploy(bytes32 salt, bytes calldata initCode) external returns (address made) {
        bytes32 deployerSalt = _deployerSalt(msg.sender, salt);
        made = _addressOf(deployerSalt);
        if (made.code.length != 0) revert AlreadyDeployed(made);
        address proxy = _proxy(deployerSalt);
        if (proxy.code.length == 0) _createProxy(deployerSalt);
        // solhint-disable-next-line avoid-low-level-calls
        (bool success,) = proxy.call(initCode);
        if (!success || made.code.length == 0) _revertWithReason(salt, initCode);
        emit ContractDeployed(msg.sender, salt, made);
    }

    function addressOf(address deployer, bytes32 salt) external view returns (address) {
        return _addressOf(_deployerSalt(deployer, salt));
    }

    function _createProxy(bytes32 deployerSalt) private {
        bytes memory code = PROXY;
        assembly ("memory-safe") {
            pop(create2(0, add(code, 32), mload(code), deployerSalt))
        }
    }

    /// @dev The proxy discards the revert reason of its CREATE, and a second CREATE from it would use another address.
    /// This function repeats the creation directly to obtain the reason, and always reverts.
    function _revertWithReason(bytes32 salt, bytes calldata initCode) private {
        bytes memory code = initCode;
        assembly ("memory-safe") {
            if iszero(create(0, add(code, 32), mload(code))) {
                returndatacopy(code, 0, returndatasize())
                if returndatasize() { revert(code, returndatasize()) }
            }
        }
        revert CreationFailed(salt);
    }

    function _addressOf(bytes32 deployerSalt) private view returns (address) {
        // The proxy's first CREATE has nonce 1 (EIP-161): rlp([proxy, 1]).
        return address(uint160(uint256(keccak256(abi.encodePacked(hex"d694", _proxy(deployerSalt), hex"01")))));
    }

    function _proxy(bytes32 deployerSalt) private view returns (address) {
        return address(uint160(uint256(keccak256(abi.encodePacked(hex"ff", address(this), deployerSalt, PROXY_HASH)))));
    }

    function _deployerSalt(address deployer, bytes32 salt) private pure returns (bytes32) {
        return keccak256(abi.encode(deployer, salt));
    }
}
