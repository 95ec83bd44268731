// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Hashes of past blocks, and the randomness that a header carries
library BlockRandomness {
    /// @dev The system contract that returns the hashes of the last 8,191 blocks. Source: EIP-2935.
    address private constant HISTORY = 0x0000F90827F1C53a10cb7A02335B175320002935;
    /// @dev The RLP layout of a header longer than 255 bytes. LONG_LIST is its first byte, and FIXED_BYTES is its
    /// length up to the end of the bloom filter. FIELDS_BEFORE_MIX counts the fields between the filter and mixHash.
    /// HASH_FIELD is the prefix of a 32-byte string. Source: Yellow Paper, 4.4 and appendix B.
    uint256 private constant LONG_LIST = 0xf9;
    uint256 private constant FIXED_BYTES = 448; // list 3, six hashes of 33 less the beneficiary's 12, bloom filter 259
    uint256 private constant FIELDS_BEFORE_MIX = 6; // difficulty, number, gas limit, gas used, time, extra data
    uint256 private constant HASH_FIELD = 0xa0;

    /// @notice The header does not match the block's hash.
    error HeaderNotOfBlock(bytes32 got, bytes32 want);
    /// @notice The bytes are not a block header with a mixHash.
    error NoMixHash();

    /// @return The block's hash, or 0 if the block is not in the past or its hash is no longer available.
    function hashOf(uint256 number) internal view returns (bytes32) {
        if (number >= block.number) return 0;
        bytes32 recent = blockhash(number);
        if (recent != 0) return recent;
        (bool success, bytes memory result) = HISTORY.staticcall(abi.encode(number));
        return success && result.length == 32 ? bytes32(result) : bytes32(0);
    }

    /// @notice Returns the header's mixHash: the beacon chain's RANDAO value, which the block's builder cannot change.
    /// Source: EIP-4399.
    /// @param hash the block's hash; must not be 0
    /// @param header the RLP-encoded header
    function mixOf(bytes32 hash, bytes calldata header) internal pure returns (bytes32) {
        bytes32 got = keccak256(header);
        if (got != hash) revert HeaderNotOfBlock(got, hash);
        uint256 cursor = FIXED_BYTES;
        if (header.length < FIXED_BYTES || uint8(header[0]) != LONG_LIST) revert NoMixHash();
        for (uint256 k = 0; k < FIELDS_BEFORE_MIX; ++k) {
            cursor = _afterField(header, cursor);
        }
        if (header.length < cursor + 33 || uint8(header[cursor]) != HASH_FIELD) revert NoMixHash();
        return bytes32(header[cursor + 1:cursor + 33]);
    }

    /// @dev Returns the offset after the RLP string at `cursor`. Supports at most 55 bytes, enough for these fields.
    function _afterField(bytes calldata header, uint256 cursor) private pure returns (uint256) {
        if (cursor >= header.length) revert NoMixHash();
        uint256 first = uint8(header[cursor]);
        if (first < 0x80) return cursor + 1;
        if (first >= 0xb8) revert NoMixHash();
        return cursor + 1 + first - 0x80;
    }
}
