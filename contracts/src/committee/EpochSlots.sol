// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The epoch state that a report reads and writes, packed into one storage slot
/// @notice Fields, most significant first:
/// - 24 bits: epoch
/// - 40 bits: answersUntil
/// - 5 bits: n, the number of keys
/// - 31 bits: bitmap of removed keys
/// - 32 bits: highest report sequence number (seq)
/// - 16 bits: bitmap of the 16 seqs before the highest
/// - 108 bits: points, one counter of signed reports (a lane) per key, each ⌊108/n⌋ bits wide
///
/// When a lane is full, OracleCommittee moves all lanes to its `_farPoints` words, which hold four 64-bit lanes each.
/// That happens at most once per 255 reports with n = 13, and once per 7 with n = 31.
library EpochSlots {
    /// @dev The `answersUntil` of the current epoch, which has no end yet.
    uint40 internal constant OPEN = type(uint40).max;
    uint256 internal constant SEQ_WINDOW = 16;
    uint256 private constant POINT_BITS = 108;
    uint256 private constant POINT_MASK = (1 << POINT_BITS) - 1;
    uint256 private constant WINDOW_SHIFT = 108;
    uint256 private constant SEQ_SHIFT = 124;
    uint256 private constant REMOVED_SHIFT = 156;
    uint256 private constant N_SHIFT = 187;
    uint256 private constant UNTIL_SHIFT = 192;
    uint256 private constant EPOCH_SHIFT = 232;
    uint256 private constant SEQ_MAX = type(uint32).max;

    /// @dev Marks an unused slot. The value is non-zero, so that the first epoch stored in the slot does not pay the
    /// gas for new storage.
    uint256 internal constant UNUSED = 1 << REMOVED_SHIFT;

    function begin(uint64 epoch, uint256 n) internal pure returns (uint256) {
        return uint256(epoch) << EPOCH_SHIFT | uint256(OPEN) << UNTIL_SHIFT | n << N_SHIFT;
    }

    function epochOf(uint256 word) internal pure returns (uint64) {
        return uint64(word >> EPOCH_SHIFT);
    }

    function untilOf(uint256 word) internal pure returns (uint40) {
        return uint40(word >> UNTIL_SHIFT);
    }

    function sizeOf(uint256 word) internal pure returns (uint256) {
        return (word >> N_SHIFT) & 31;
    }

    function removedOf(uint256 word) internal pure returns (uint256) {
        return (word >> REMOVED_SHIFT) & 0x7fffffff;
    }

    function endAt(uint256 word, uint40 until) internal pure returns (uint256) {
        return word & ~(uint256(OPEN) << UNTIL_SHIFT) | uint256(until) << UNTIL_SHIFT;
    }

    function remove(uint256 word, uint256 index) internal pure returns (uint256) {
        return word | 1 << (REMOVED_SHIFT + index);
    }

    /// @notice Records the report sequence number `seq` and returns the updated word. `fresh` is false if `seq` is
    /// already recorded, is 0, exceeds 32 bits, or is more than SEQ_WINDOW behind the highest recorded one.
    function noteSeq(uint256 word, uint64 seq) internal pure returns (bool fresh, uint256 updated) {
        unchecked {
            uint256 highest = (word >> SEQ_SHIFT) & SEQ_MAX;
            uint256 window = (word >> WINDOW_SHIFT) & 0xffff;
            if (seq > highest) {
                if (seq > SEQ_MAX) return (false, word);
                // Bit k of the window is seq highest − 1 − k. There is no seq 0.
                uint256 step = seq - highest;
                window = (highest == 0 ? 0 : (window << 1 | 1) << (step - 1)) & 0xffff;
                highest = seq;
            } else {
                uint256 behind = highest - seq;
                if (behind == 0 || behind > SEQ_WINDOW || seq == 0) return (false, word);
                uint256 bit = 1 << (behind - 1);
                if (window & bit != 0) return (false, word);
                window |= bit;
            }
            uint256 cleared = word & ~(SEQ_MAX << SEQ_SHIFT | 0xffff << WINDOW_SHIFT);
            return (true, cleared | highest << SEQ_SHIFT | window << WINDOW_SHIFT);
        }
    }

    /// @notice The width in bits of one key's point counter (lane). The counter of key i begins at bit i·width.
    /// @param n the epoch's number of keys; never 0
    function widthOf(uint256 n) internal pure returns (uint256 width) {
        assembly ("memory-safe") {
            width := div(POINT_BITS, n)
        }
    }

    /// @notice Whether any signer's point counter (lane) in `word` is at its maximum. `points` holds 1 in the lane of
    /// each signer.
    /// @dev A full lane is zero in the complement. Subtracting 1 turns a lane's top bit from 0 to 1 only in a zero lane
    /// or above one. Source: Warren, Hacker's Delight, 6-1.
    function isAnyFull(uint256 word, uint256 points) internal pure returns (bool) {
        unchecked {
            return (~word - points) & word & (points << (widthOf(sizeOf(word)) - 1)) != 0;
        }
    }

    /// @notice The points of key `index` in `word`, excluding those moved to `_farPoints`.
    function pointsAt(uint256 word, uint256 index) internal pure returns (uint64) {
        uint256 width = POINT_BITS / sizeOf(word);
        return uint64(((word & POINT_MASK) >> (index * width)) & ((1 << width) - 1));
    }

    function withoutPoints(uint256 word) internal pure returns (uint256) {
        return word & ~POINT_MASK;
    }
}
