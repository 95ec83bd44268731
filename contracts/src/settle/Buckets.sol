// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title An account's funds and stake locks that await finality
/// @notice A bucket sums the amounts that become claimable together. Bucket `index` matures (becomes claimable) when
/// now > index·bucketS. Let c = ceil(now / bucketS). No challenge window exceeds bucketS, so a new entry's index,
/// ceil((now + window) / bucketS), is c or c + 1. Every immature entry also has one of these two indexes. Two slots,
/// selected by parity, are therefore enough. If a slot holds a different index, that index is at least two behind and
/// thus mature, and the slot's content moves to the matured sum.
///
/// A claim empties a slot but keeps its index, so the next entry writes to a nonzero slot for 5,000 gas instead of
/// 22,100. The matured sum keeps its `used` flag for the same reason.
library Buckets {
    /// @dev Each `waiting` slot packs, from the highest bit: bucket index (40 bits), amount (108) and stake lock (108).
    struct Account {
        uint256[2] waiting; // the two latest buckets; a bucket uses slot index % 2
        Matured ready; // matured, and not claimed
    }

    struct Matured {
        uint120 amount;
        uint120 lock;
        bool used;
    }

    uint256 private constant PART_BITS = 108;
    uint256 private constant PART_MAX = (1 << PART_BITS) - 1;
    uint256 private constant INDEX_SHIFT = 216;
    uint256 private constant CONTENT_MASK = (1 << INDEX_SHIFT) - 1;

    function indexOf(uint256 finalAt, uint32 bucketS) internal pure returns (uint40) {
        unchecked {
            return uint40((finalAt + bucketS - 1) / bucketS);
        }
    }

    /// @return fits false if the bucket would overflow; the caller must then revert
    function add(Account storage account, uint256 index, uint256 amount, uint256 lock) internal returns (bool fits) {
        unchecked {
            uint256 slot = account.waiting[index & 1];
            if (slot >> INDEX_SHIFT != index) {
                if (slot & CONTENT_MASK != 0) _mature(account, slot);
                slot = index << INDEX_SHIFT;
            }
            amount += (slot >> PART_BITS) & PART_MAX;
            lock += slot & PART_MAX;
            if (amount > PART_MAX || lock > PART_MAX) return false;
            account.waiting[index & 1] = index << INDEX_SHIFT | amount << PART_BITS | lock;
            return true;
        }
    }

    /// @notice Removes an amount and a lock from a bucket that has not matured.
    /// @return ok false, with nothing changed, if the bucket holds less than `amount` or `lock`
    function remove(Account storage account, uint256 index, uint256 amount, uint256 lock) internal returns (bool ok) {
        uint256 slot = account.waiting[index & 1];
        if (slot >> INDEX_SHIFT != index) return amount == 0 && lock == 0;
        if ((slot >> PART_BITS) & PART_MAX < amount || slot & PART_MAX < lock) return false;
        account.waiting[index & 1] = slot - (amount << PART_BITS | lock);
        return true;
    }

    /// @notice Removes and returns all matured funds and locks.
    function takeMatured(Account storage account, uint32 bucketS) internal returns (uint256 amount, uint256 lock) {
        (amount, lock) = matured(account, bucketS);
        for (uint256 i = 0; i < 2; ++i) {
            uint256 slot = account.waiting[i];
            if (_isMature(slot, bucketS) && slot & CONTENT_MASK != 0) account.waiting[i] = slot & ~CONTENT_MASK;
        }
        Matured memory sum = account.ready;
        if (sum.amount != 0 || sum.lock != 0) account.ready = Matured(0, 0, true);
    }

    function matured(Account storage account, uint32 bucketS) internal view returns (uint256 amount, uint256 lock) {
        return _sum(account, bucketS, true);
    }

    function pending(Account storage account, uint32 bucketS) internal view returns (uint256 amount, uint256 lock) {
        return _sum(account, bucketS, false);
    }

    function _mature(Account storage account, uint256 slot) private {
        Matured memory sum = account.ready;
        sum.amount += uint120((slot >> PART_BITS) & PART_MAX);
        sum.lock += uint120(slot & PART_MAX);
        sum.used = true;
        account.ready = sum;
    }

    function _sum(Account storage account, uint32 bucketS, bool mature)
        private
        view
        returns (uint256 amount, uint256 lock)
    {
        if (mature) (amount, lock) = (account.ready.amount, account.ready.lock);
        for (uint256 i = 0; i < 2; ++i) {
            uint256 slot = account.waiting[i];
            if (_isMature(slot, bucketS) == mature) {
                amount += (slot >> PART_BITS) & PART_MAX;
                lock += slot & PART_MAX;
            }
        }
    }

    function _isMature(uint256 slot, uint32 bucketS) private view returns (bool) {
        return block.timestamp > (slot >> INDEX_SHIFT) * bucketS;
    }
}
