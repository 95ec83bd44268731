// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IEpochListener} from "../interfaces/IEpochListener.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {CodeBlob} from "../libraries/CodeBlob.sol";
import {EpochSlots} from "./EpochSlots.sol";

/// @title OracleCommittee: documented on its interface, IOracleCommittee
/// @dev The keys, TLS pins and signature scheme of epoch e are stored as the code of the e-th contract that
/// OracleCommittee creates. That contract's address is computed from e, so it needs no storage.
contract OracleCommittee is IOracleCommittee {
    using EpochSlots for uint256;

    uint256 private constant SIZE_MIN = 4;
    uint256 private constant SIZE_MAX = 31;
    uint256 private constant KEY_BYTES = 20;
    uint256 private constant PIN_BYTES = 32;
    uint256 private constant SIGNATURE_BYTES = 64;
    /// @dev Bytes before the keys in an epoch digest's input: tag 18, chain id 32, address 20, epoch 8, n 1, q 1.
    uint256 private constant HEAD_BYTES = 80;
    /// @dev The maximum number of epochs that can sign at the same time. Bounds the loop in `removeKey`.
    uint256 private constant EPOCHS_MAX = 8;
    /// @dev Bounds `removedKeys`, which one eth_call returns in full. Only the governor can remove a key that is in no
    /// committee.
    uint256 private constant REMOVALS_MAX = 4_096;
    uint256 private constant LISTENERS_MAX = 6;
    uint8 private constant SCHEME_ECDSA = 1;
    /// @dev The fixed ECDSA recovery id. A signer submits whichever of s and −s recovers its key with this v. Fixing v
    /// prevents signature malleability.
    uint8 private constant V = 27;

    address public immutable governor;
    address public immutable settlement;
    address public immutable oracleStake;
    address private immutable LISTENER;
    address private immutable SECOND_LISTENER;
    uint32 public immutable overlapS;

    uint64 public currentEpoch;
    /// @dev Both counters share currentEpoch's slot, so that a rotation reads no further storage if they are 0.
    uint16 private _removals;
    uint8 private _laterListeners;
    /// @dev Epoch e is stored in slot e mod 8 (EpochSlots).
    uint256[EPOCHS_MAX] private _slots;
    mapping(uint64 epoch => mapping(uint256 quarter => uint256)) private _farPoints;
    mapping(address key => bool) public isRemoved;
    mapping(address reporter => bool) private _laterReporters;
    address[] private _removedKeys;
    address[] private _listeners;

    modifier onlyGovernor() {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        _;
    }

    constructor(address governor_, address[] memory keys, bytes32[] memory pins, Wiring memory wiring) {
        if (governor_ == address(0) || wiring.settlement == address(0)) revert ZeroAddress();
        if (wiring.overlapS == 0) revert ZeroOverlap();
        governor = governor_;
        settlement = wiring.settlement;
        oracleStake = wiring.oracleStake;
        LISTENER = wiring.listener;
        SECOND_LISTENER = wiring.secondListener;
        overlapS = wiring.overlapS;
        for (uint256 i = 0; i < EPOCHS_MAX; ++i) {
            _slots[i] = EpochSlots.UNUSED;
        }
        uint256 n = keys.length;
        bytes memory frame = _allocateFrame(n, pins.length);
        assembly ("memory-safe") {
            let to := add(frame, add(32, HEAD_BYTES))
            for { let i := 0 } lt(i, n) { i := add(i, 1) } {
                mstore(to, shl(96, mload(add(add(keys, 32), mul(i, 32)))))
                to := add(to, KEY_BYTES)
            }
            mcopy(to, add(pins, 32), mul(n, PIN_BYTES))
        }
        _beginEpoch(SCHEME_ECDSA, frame, n);
    }

    function rotate(address[] calldata keys, bytes32[] calldata pins) external onlyGovernor returns (uint64 epoch) {
        uint256 n = keys.length;
        bytes memory frame = _allocateFrame(n, pins.length);
        assembly ("memory-safe") {
            let to := add(frame, add(32, HEAD_BYTES))
            for { let i := 0 } lt(i, n) { i := add(i, 1) } {
                // Each write overruns its key by 12 bytes. The next key, or finally the pins, overwrites them.
                mstore(to, shl(96, calldataload(add(keys.offset, mul(i, 32)))))
                to := add(to, KEY_BYTES)
            }
            calldatacopy(to, pins.offset, mul(n, PIN_BYTES))
        }
        epoch = _beginEpoch(SCHEME_ECDSA, frame, n);
        _notifyListeners(epoch);
    }

    function rotateScheme(uint8 scheme, bytes calldata keys, bytes32[] calldata pins)
        external
        onlyGovernor
        returns (uint64 epoch)
    {
        if (scheme != SCHEME_ECDSA) revert UnknownScheme(scheme);
        if (keys.length % KEY_BYTES != 0) revert WrongKeyBytes(keys.length);
        uint256 n = keys.length / KEY_BYTES;
        bytes memory frame = _allocateFrame(n, pins.length);
        assembly ("memory-safe") {
            let to := add(frame, add(32, HEAD_BYTES))
            calldatacopy(to, keys.offset, keys.length)
            calldatacopy(add(to, keys.length), pins.offset, mul(n, PIN_BYTES))
        }
        epoch = _beginEpoch(scheme, frame, n);
        _notifyListeners(epoch);
    }

    function removeKey(address key) external {
        if (msg.sender != governor && msg.sender != oracleStake) revert MayNotRemove(msg.sender);
        if (key == address(0)) revert ZeroAddress();
        if (isRemoved[key]) revert AlreadyRemoved(key);
        if (_removals == REMOVALS_MAX) revert TooManyRemovals(uint256(_removals) + 1, REMOVALS_MAX);
        isRemoved[key] = true;
        _removals += 1;
        _removedKeys.push(key);
        for (uint256 i = 0; i < EPOCHS_MAX; ++i) {
            uint256 word = _slots[i];
            uint256 n = word.sizeOf();
            if (n == 0) continue;
            (bool found, uint256 index) = _find(_keysOf(word.epochOf(), n), key);
            if (found) _slots[i] = word.remove(index);
        }
        emit KeyRemoved(key);
    }

    function setReporter(address reporter, bool may) external onlyGovernor {
        if (reporter == address(0)) revert ZeroAddress();
        if (isReporter(reporter) == may) revert NothingToChange(reporter);
        if (reporter == settlement) revert NothingToChange(reporter); // its permission is permanent
        _laterReporters[reporter] = may;
        emit ReporterChanged(reporter, may);
    }

    function setListener(address listener, bool told) external onlyGovernor {
        if (listener == address(0)) revert ZeroAddress();
        uint256 place = 0;
        uint256 count = _listeners.length;
        while (place < count && _listeners[place] != listener) ++place;
        bool isListener = place < count || listener == LISTENER || listener == SECOND_LISTENER;
        if (isListener == told || (isListener && place == count)) revert NothingToChange(listener);
        emit ListenerChanged(listener, told);
        if (told) {
            if (count == LISTENERS_MAX) revert TooManyListeners(count + 1, LISTENERS_MAX);
            _listeners.push(listener);
            _laterListeners = uint8(count + 1);
            if (currentEpoch != 1) IEpochListener(listener).onEpoch(currentEpoch); // listeners start at epoch 1
        } else {
            _listeners[place] = _listeners[count - 1];
            _listeners.pop();
            _laterListeners = uint8(count - 1);
        }
    }

    function verify(uint64 epoch, bytes32 digest, uint256 bitmask, bytes calldata signatures) external view {
        _requireQuorum(_requireUnretired(epoch), epoch, digest, bitmask, signatures);
    }

    function approveReport(uint64 epoch, uint64 seq, bytes32 digest, uint256 bitmask, bytes calldata signatures)
        external
    {
        if (msg.sender != settlement && !_laterReporters[msg.sender]) revert NotReporter(msg.sender);
        uint256 word = _requireUnretired(epoch);
        uint256 points = _requireQuorum(word, epoch, digest, bitmask, signatures);
        (bool fresh, uint256 updated) = word.noteSeq(seq);
        if (!fresh) return;
        unchecked {
            updated += points; // no counter overflows: a full one is moved to _farPoints at once, below
        }
        if (updated.isAnyFull(points)) {
            _carryPoints(epoch, updated);
            updated = updated.withoutPoints();
        }
        _setSlot(epoch, updated);
    }

    function isReporter(address reporter) public view returns (bool) {
        return reporter == settlement || _laterReporters[reporter];
    }

    function oldestEpoch() external view returns (uint64) {
        return currentEpoch < EPOCHS_MAX ? 1 : currentEpoch - uint64(EPOCHS_MAX) + 1;
    }

    function answersUntil(uint64 epoch) external view returns (uint40) {
        uint256 word = _slotOf(epoch);
        _requireKnown(epoch);
        return word.epochOf() == epoch ? word.untilOf() : 0;
    }

    function schemeOf(uint64 epoch) external view returns (uint8) {
        _requireKnown(epoch);
        address blob = _blobAt(epoch);
        return uint8(CodeBlob.read(blob, _sizeOf(blob) * (KEY_BYTES + PIN_BYTES), 1)[0]);
    }

    function committeeOf(uint64 epoch)
        external
        view
        returns (uint8 n, uint8 q, address[] memory keys, bytes32[] memory pins)
    {
        _requireKnown(epoch);
        address blob = _blobAt(epoch);
        n = uint8(_sizeOf(blob));
        q = uint8(_quorumOf(n));
        bytes memory keyBytes = CodeBlob.read(blob, 0, n * KEY_BYTES);
        bytes memory pinBytes = CodeBlob.read(blob, n * KEY_BYTES, n * PIN_BYTES);
        keys = new address[](n);
        pins = new bytes32[](n);
        for (uint256 i = 0; i < n; ++i) {
            keys[i] = _keyAt(keyBytes, i);
            bytes32 pin;
            assembly ("memory-safe") {
                pin := mload(add(add(pinBytes, 32), mul(i, PIN_BYTES)))
            }
            pins[i] = pin;
        }
    }

    function epochDigest(uint64 epoch) external view returns (bytes32) {
        _requireKnown(epoch);
        address blob = _blobAt(epoch);
        uint256 n = _sizeOf(blob);
        uint256 size = n * (KEY_BYTES + PIN_BYTES) + 1;
        return _digest(epoch, n, bytes.concat(new bytes(HEAD_BYTES), CodeBlob.read(blob, 0, size)));
    }

    function isSeated(uint64 epoch, address key) external view returns (bool found) {
        _requireKnown(epoch);
        (found,) = _find(_keysOf(epoch, _sizeOf(_blobAt(epoch))), key);
    }

    function removedKeys() external view returns (address[] memory) {
        return _removedKeys;
    }

    function pointsOf(uint64 epoch) external view returns (uint64[] memory points) {
        _requireKnown(epoch);
        uint256 word = _slotOf(epoch);
        points = new uint64[](_sizeOf(_blobAt(epoch)));
        if (word.epochOf() != epoch) return points;
        for (uint256 i = 0; i < points.length; ++i) {
            points[i] = uint64(_farPoints[epoch][i / 4] >> (64 * (i % 4))) + word.pointsAt(i);
        }
    }

    /// @dev Validates the numbers of keys and pins, and allocates the frame: a buffer for the epoch digest's header,
    /// the keys, the pins and the scheme byte.
    function _allocateFrame(uint256 n, uint256 pins) private pure returns (bytes memory) {
        if (n < SIZE_MIN || n > SIZE_MAX || n % 3 != 1) revert WrongCommitteeSize(n);
        if (pins != n) revert WrongPinCount(pins, n);
        return new bytes(HEAD_BYTES + n * (KEY_BYTES + PIN_BYTES) + 1);
    }

    function _beginEpoch(uint8 scheme, bytes memory frame, uint256 n) private returns (uint64 epoch) {
        _requireValidKeys(frame, n);
        uint64 old = currentEpoch;
        epoch = old + 1;
        uint256 replaced = _slotOf(epoch);
        if (replaced.untilOf() >= block.timestamp) revert TooManyEpochs(replaced.epochOf(), replaced.untilOf());
        currentEpoch = epoch;
        _setSlot(epoch, EpochSlots.begin(epoch, n));
        if (old != 0) {
            _setSlot(old, _slotOf(old).endAt(uint40(block.timestamp) + overlapS));
        }
        frame[frame.length - 1] = bytes1(scheme);
        address blob = CodeBlob.writeAfter(frame, HEAD_BYTES);
        emit CommitteeRotated(epoch, _digest(epoch, n, frame), blob);
    }

    /// @dev Notifies the listeners of the new epoch. Call this function last, because it makes external calls.
    function _notifyListeners(uint64 epoch) private {
        if (LISTENER != address(0)) IEpochListener(LISTENER).onEpoch(epoch);
        if (SECOND_LISTENER != address(0)) IEpochListener(SECOND_LISTENER).onEpoch(epoch);
        uint256 count = _laterListeners;
        for (uint256 i = 0; i < count; ++i) {
            IEpochListener(_listeners[i]).onEpoch(epoch);
        }
    }

    /// @dev Adds the small point counters in the epoch's packed slot to the 64-bit counters in `_farPoints`.
    function _carryPoints(uint64 epoch, uint256 word) private {
        uint256 n = word.sizeOf();
        for (uint256 quarter = 0; quarter * 4 < n; ++quarter) {
            uint256 sum = 0;
            for (uint256 i = quarter * 4; i < n && i < quarter * 4 + 4; ++i) {
                sum |= uint256(word.pointsAt(i)) << (64 * (i % 4));
            }
            // A lane cannot overflow into the next: that would take 2^64 reports.
            if (sum != 0) _farPoints[epoch][quarter] += sum;
        }
    }

    /// @dev Reads `_slots[epoch % EPOCHS_MAX]` without the compiler's bounds check.
    function _slotOf(uint64 epoch) private view returns (uint256 word) {
        uint256 last = EPOCHS_MAX - 1; // EPOCHS_MAX is a power of two
        assembly ("memory-safe") {
            word := sload(add(_slots.slot, and(epoch, last)))
        }
    }

    function _setSlot(uint64 epoch, uint256 word) private {
        uint256 last = EPOCHS_MAX - 1;
        assembly ("memory-safe") {
            sstore(add(_slots.slot, and(epoch, last)), word)
        }
    }

    function _requireUnretired(uint64 epoch) private view returns (uint256 word) {
        word = _slotOf(epoch);
        bool known = word.epochOf() == epoch && epoch != 0;
        if (known && block.timestamp <= word.untilOf()) return word;
        _requireKnown(epoch);
        revert EpochRetired(epoch, block.timestamp, known ? word.untilOf() : 0);
    }

    function _requireKnown(uint64 epoch) private view {
        if (epoch == 0 || epoch > currentEpoch) revert UnknownEpoch(epoch, currentEpoch);
    }

    /// @return points a word with 1 in each signer's point counter (see EpochSlots)
    function _requireQuorum(uint256 word, uint64 epoch, bytes32 digest, uint256 bitmask, bytes calldata signatures)
        private
        view
        returns (uint256 points)
    {
        uint256 n = word.sizeOf();
        uint256 q = _quorumOf(n);
        if (bitmask >> n != 0) revert SignerOutOfRange(bitmask, n);
        unchecked {
            if (signatures.length != q * SIGNATURE_BYTES) {
                if (_countBits(bitmask) != q) revert WrongSignerCount(_countBits(bitmask), q);
                revert WrongSignatureLength(signatures.length, q * SIGNATURE_BYTES);
            }
        }
        bytes memory keys = _keysOf(epoch, n);
        uint256 removed = bitmask & word.removedOf();
        if (removed != 0) revert RemovedKey(_keyAt(keys, _lowestBit(removed)));
        bool valid;
        (valid, points) = _recover(keys, digest, bitmask, signatures, EpochSlots.widthOf(n));
        if (!valid) _revertWithCause(keys, digest, bitmask, signatures);
    }

    /// @dev ecrecover returns no data for an invalid (r, s). Memory word 0 then still holds the previous signer, or 0
    /// for the first signature. Keys are distinct and non-zero, so neither value matches the expected key.
    /// @return valid whether the numbers of signers and signatures are equal and each signature matches its key
    function _recover(bytes memory keys, bytes32 digest, uint256 bitmask, bytes calldata signatures, uint256 laneBits)
        private
        view
        returns (bool valid, uint256 points)
    {
        uint256 mismatch = 0; // the lower 160 bits become non-zero if a signer differs from its key
        assembly ("memory-safe") {
            let input := mload(0x40)
            mstore(input, digest)
            mstore(add(input, 32), V)
            let rAndS := add(input, 64)
            mstore(0, 0)
            let place := signatures.offset
            let key := add(keys, KEY_BYTES) // a word whose lower 20 bytes are key 0
            let laneUnit := 1
            for { let rest := bitmask } rest { rest := shr(1, rest) } {
                if and(rest, 1) {
                    calldatacopy(rAndS, place, SIGNATURE_BYTES)
                    pop(staticcall(gas(), 1, input, 128, 0, 32))
                    mismatch := or(mismatch, xor(mload(0), mload(key)))
                    points := or(points, laneUnit)
                    place := add(place, SIGNATURE_BYTES)
                }
                laneUnit := shl(laneBits, laneUnit)
                key := add(key, KEY_BYTES)
            }
            valid := and(iszero(shl(96, mismatch)), eq(place, add(signatures.offset, signatures.length)))
        }
    }

    /// @dev Repeats the checks of `_recover` one by one, to revert with the specific error.
    function _revertWithCause(bytes memory keys, bytes32 digest, uint256 bitmask, bytes calldata signatures)
        private
        pure
    {
        uint256 signers = _countBits(bitmask);
        uint256 q = signatures.length / SIGNATURE_BYTES;
        if (signers != q) revert WrongSignerCount(signers, q);
        uint256 place = 0;
        for (uint256 i = 0;; ++i) {
            if ((bitmask >> i) & 1 == 0) continue;
            bytes32 r = bytes32(signatures[place:place + 32]);
            bytes32 s = bytes32(signatures[place + 32:place + SIGNATURE_BYTES]);
            address signer = ecrecover(digest, V, r, s);
            if (signer != _keyAt(keys, i)) revert WrongSigner(i, signer, _keyAt(keys, i));
            place += SIGNATURE_BYTES;
        }
    }

    function _requireValidKeys(bytes memory frame, uint256 n) private view {
        uint256 bad = 0; // index + 1 of the first key that is zero or a duplicate
        address key;
        assembly ("memory-safe") {
            let first := add(frame, add(32, HEAD_BYTES))
            let place := first
            for { let i := 0 } lt(i, n) { i := add(i, 1) } {
                let word := mload(place)
                if iszero(shr(96, word)) { bad := add(i, 1) }
                for { let earlier := first } lt(earlier, place) { earlier := add(earlier, KEY_BYTES) } {
                    if iszero(shr(96, xor(mload(earlier), word))) { bad := add(i, 1) }
                }
                if bad {
                    key := shr(96, word)
                    break
                }
                place := add(place, KEY_BYTES)
            }
        }
        if (bad != 0 && key == address(0)) revert ZeroKey(bad - 1);
        if (bad != 0) revert RepeatedKey(key);
        if (_removals == 0) return;
        for (uint256 i = 0; i < n; ++i) {
            assembly ("memory-safe") {
                key := shr(96, mload(add(add(frame, add(32, HEAD_BYTES)), mul(i, KEY_BYTES))))
            }
            if (isRemoved[key]) revert RemovedKey(key);
        }
    }

    function _find(bytes memory keys, address key) private pure returns (bool found, uint256 index) {
        uint256 n = keys.length / KEY_BYTES;
        while (index < n && _keyAt(keys, index) != key) ++index;
        return (index < n, index);
    }

    function _keysOf(uint64 epoch, uint256 n) private view returns (bytes memory) {
        unchecked {
            return CodeBlob.read(_blobAt(epoch), 0, n * KEY_BYTES);
        }
    }

    function _sizeOf(address blob) private view returns (uint256) {
        return (blob.code.length - 2) / (KEY_BYTES + PIN_BYTES);
    }

    /// @dev Computes the address of the contract that stores the epoch's keys. A CREATE address is the last 20 bytes of
    /// keccak256(rlp([this, nonce])). The nonce equals the epoch, because both start at 1. Source: Yellow Paper, (92);
    /// EIP-161.
    function _blobAt(uint64 epoch) private view returns (address) {
        bytes32 hash;
        if (epoch < 0x80) {
            assembly ("memory-safe") {
                mstore(0, shl(72, or(or(shl(168, 0xd694), shl(8, address())), epoch)))
                hash := keccak256(0, 23)
            }
        } else if (epoch < 0x100) {
            hash = keccak256(abi.encodePacked(hex"d794", address(this), hex"81", uint8(epoch)));
        } else if (epoch < 0x10000) {
            hash = keccak256(abi.encodePacked(hex"d894", address(this), hex"82", uint16(epoch)));
        } else {
            hash = keccak256(abi.encodePacked(hex"d994", address(this), hex"83", uint24(epoch)));
        }
        return address(uint160(uint256(hash)));
    }

    /// @dev Computes the epoch digest. Writes the header into `frame`, before the keys and pins, and hashes `frame`
    /// without its final scheme byte.
    function _digest(uint64 epoch, uint256 n, bytes memory frame) private view returns (bytes32 digest) {
        uint256 tail = uint256(epoch) << 16 | n << 8 | _quorumOf(n); // 10 bytes
        assembly ("memory-safe") {
            let head := add(frame, 32)
            // The order matters: later writes overwrite the unused bytes of earlier ones.
            mstore(head, "assay/committee/v1")
            mstore(add(head, 48), or(shl(80, address()), tail))
            mstore(add(head, 18), chainid())
            digest := keccak256(head, sub(mload(frame), 1))
        }
    }

    function _keyAt(bytes memory keys, uint256 index) private pure returns (address key) {
        assembly ("memory-safe") {
            key := shr(96, mload(add(add(keys, 32), mul(index, KEY_BYTES))))
        }
    }

    function _quorumOf(uint256 n) private pure returns (uint256) {
        unchecked {
            return 2 * (n / 3) + 1;
        }
    }

    function _lowestBit(uint256 bits) private pure returns (uint256 index) {
        while ((bits >> index) & 1 == 0) ++index;
    }

    /// @dev Counts the set bits of a value of at most 31 bits. Source: Warren, Hacker's Delight, 5-1.
    function _countBits(uint256 bits) private pure returns (uint256) {
        unchecked {
            bits -= (bits >> 1) & 0x55555555;
            bits = (bits & 0x33333333) + ((bits >> 2) & 0x33333333);
            bits = (bits + (bits >> 4)) & 0x0f0f0f0f;
            return (bits * 0x01010101 >> 24) & 0xff;
        }
    }
}
