// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Stores immutable bytes as contract code, which is cheaper to read in bulk than storage
library CodeBlob {
    /// @notice The bytes could not be stored as code. They are too long, or the call ran out of gas.
    error BlobNotCreated(uint256 size);

    /// @notice Creates a contract whose code is a zero byte (STOP, so that a call does nothing) followed by `frame`
    /// from offset `head` on.
    /// @dev Uses the eleven bytes before offset `head` for the creation code, and sets them to zero afterwards.
    function writeAfter(bytes memory frame, uint256 head) internal returns (address blob) {
        uint256 size = frame.length - head;
        // The creation code is PUSH2 size+1, DUP1, PUSH1 10, RETURNDATASIZE, CODECOPY, RETURNDATASIZE, RETURN. It
        // returns everything after these ten bytes. RETURNDATASIZE pushes 0, because the code has made no call.
        uint256 prefix = 0x61 << 80 | (size + 1) << 64 | 0x80600a3d393df300; // eleven bytes, with the STOP
        assembly ("memory-safe") {
            let start := add(add(frame, 32), sub(head, 11))
            let original := mload(start)
            mstore(start, or(shl(168, prefix), shr(88, shl(88, original))))
            blob := create(0, start, add(size, 11))
            mstore(start, shr(88, shl(88, original)))
        }
        if (blob == address(0)) revert BlobNotCreated(size);
    }

    /// @notice Reads `size` bytes from `offset`. Offset 0 is the first byte after the leading STOP.
    function read(address blob, uint256 offset, uint256 size) internal view returns (bytes memory data) {
        assembly ("memory-safe") {
            data := mload(0x40)
            mstore(0x40, and(add(add(data, size), 63), not(31)))
            mstore(data, size)
            extcodecopy(blob, add(data, 32), add(offset, 1), size)
        }
    }
}
