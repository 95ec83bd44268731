// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title One holder's unbonding requests, grouped by the epoch in which they mature
/// @notice Entries are shares of an unbonding pool, not amounts. A slash of the pool therefore reduces every holder's
/// entries without iterating over them. Epoch `e` matures when now ≥ e·epochS.
///
/// The queue is bounded. A request matures in epoch ceil((now + delay) / epochS). Since delay ≤ 6·epochS, any two
/// immature epochs are less than 8 apart, so a ring buffer of 8 slots is enough. When a slot is reused for a later
/// epoch, its old entry is mature and moves to `bank`, an extra entry that accumulates matured shares.
library UnbondingQueue {
    uint256 internal constant SLOTS = 8;

    struct Entry {
        uint128 shares;
        uint32 generation; // the pool's generation; an entry of an older generation is void
        uint40 epoch;
    }

    struct Queue {
        Entry[SLOTS] waiting;
        Entry bank;
    }

    function epochOf(uint256 availableAt, uint32 epochS) internal pure returns (uint40) {
        return uint40((availableAt + epochS - 1) / epochS);
    }

    function add(Queue storage queue, uint40 epoch, uint128 shares, uint32 generation) internal {
        Entry memory entry = queue.waiting[epoch % SLOTS];
        if (entry.epoch != epoch) {
            if (entry.shares != 0) _mergeIntoBank(queue, entry);
            entry = Entry(0, generation, epoch);
        } else if (entry.generation != generation) {
            entry = Entry(0, generation, epoch);
        }
        entry.shares += shares;
        queue.waiting[epoch % SLOTS] = entry;
    }

    /// @notice Clears all matured entries and returns the shares of those that belong to `generation`.
    function takeMatured(Queue storage queue, uint32 generation, uint32 epochS) internal returns (uint128 shares) {
        for (uint256 i = 0; i <= SLOTS; ++i) {
            Entry memory entry = _at(queue, i);
            if (entry.shares == 0 || !_isMature(entry, epochS)) continue;
            if (entry.generation == generation) shares += entry.shares;
            entry.shares = 0;
            if (i == SLOTS) queue.bank = entry;
            else queue.waiting[i] = entry;
        }
    }

    /// @return shares the total shares of `generation`, mature or not
    /// @return availableAt the earliest maturity time of those shares, possibly in the past; 0 if there are none
    function sum(Queue storage queue, uint32 generation, uint32 epochS)
        internal
        view
        returns (uint128 shares, uint40 availableAt)
    {
        uint40 first = type(uint40).max;
        for (uint256 i = 0; i <= SLOTS; ++i) {
            Entry memory entry = _at(queue, i);
            if (entry.shares == 0 || entry.generation != generation) continue;
            shares += entry.shares;
            if (entry.epoch < first) first = entry.epoch;
        }
        if (shares != 0) availableAt = first * uint40(epochS);
    }

    function _at(Queue storage queue, uint256 i) private view returns (Entry memory) {
        return i == SLOTS ? queue.bank : queue.waiting[i];
    }

    /// @dev Merges a matured entry into `bank`. If their generations differ, the older one is void and is dropped.
    function _mergeIntoBank(Queue storage queue, Entry memory entry) private {
        Entry memory bank = queue.bank;
        if (bank.shares == 0 || bank.generation < entry.generation) {
            queue.bank = entry;
        } else if (bank.generation == entry.generation) {
            bank.shares += entry.shares;
            queue.bank = bank;
        }
    }

    function _isMature(Entry memory entry, uint32 epochS) private view returns (bool) {
        return block.timestamp >= uint256(entry.epoch) * epochS;
    }
}
