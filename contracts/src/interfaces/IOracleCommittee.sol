// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The oracle committees and their quorum signatures
/// @notice Epochs count from 1. Each epoch has one committee of n = 3f+1 keys (4 to 31), which tolerates f faulty keys,
/// and a quorum of q = 2f+1. New jobs are assigned to the current epoch. A replaced committee can sign for its jobs for
/// overlapS more seconds and is then retired. At most eight epochs can sign at once. A removed key cannot sign in any
/// epoch. Removal changes neither n nor q, so it never makes a quorum easier to reach.
///
/// An accepted report earns each signer one *point*, once per epoch and report sequence number (seq). Oracles are paid
/// by points (IOracleStake). A seq more than 16 behind the highest accepted seq earns no points.
///
/// Constructor: `OracleCommittee(address governor, address[] keys, bytes32[] pins, Wiring wiring)`; keys and pins are
/// those of epoch 1.
interface IOracleCommittee {
    /// @notice The immutable configuration. The governor can add reporters and listeners for later contract versions.
    struct Wiring {
        /// @dev The Settlement contract, which may call `approveReport`.
        address settlement;
        /// @dev The OracleStake contract, which may call `removeKey` in addition to the governor; 0 for none.
        address oracleStake;
        /// @dev Both listeners are notified of every rotation (IEpochListener); 0 for none.
        address listener;
        address secondListener;
        /// @dev Seconds for which a replaced committee can still sign. Must be positive, and longer than any job may
        /// take from its Accept to its report.
        uint32 overlapS;
    }

    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is neither the governor nor the OracleStake contract, so it may not remove a key.
    error MayNotRemove(address got);
    /// @notice The caller is not a Settlement contract that is authorised to record reports.
    error NotReporter(address got);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice `overlapS` is 0, so a replaced committee would have no time to report its remaining jobs.
    error ZeroOverlap();
    /// @notice The signature scheme is unknown. Scheme 1 is ECDSA over secp256k1.
    error UnknownScheme(uint8 got);
    /// @notice The number of keys is not of the form 3f+1, or is outside 4 to 31.
    error WrongCommitteeSize(uint256 got);
    /// @notice The length of the packed keys is not a multiple of 20 bytes, the size of an ECDSA key address.
    error WrongKeyBytes(uint256 got);
    /// @notice The number of TLS pins differs from the number of keys.
    error WrongPinCount(uint256 got, uint256 want);
    /// @notice Key number `index` is the zero address.
    error ZeroKey(uint256 index);
    /// @notice The committee lists a key twice.
    error RepeatedKey(address key);
    /// @notice The key was removed, so it can neither sign nor join a committee.
    error RemovedKey(address key);
    /// @notice The key is already removed.
    error AlreadyRemoved(address key);
    /// @notice The list of removed keys is full. Deploy a new committee contract.
    error TooManyRemovals(uint256 got, uint256 max);
    /// @notice The epoch is 0 or later than the current epoch.
    error UnknownEpoch(uint64 got, uint64 current);
    /// @notice The epoch's committee is retired and can no longer sign reports.
    error EpochRetired(uint64 epoch, uint256 got, uint40 want);
    /// @notice Eight epochs can still sign, which is the maximum. No rotation is possible until the oldest, `epoch`,
    /// retires after timestamp `until`.
    error TooManyEpochs(uint64 epoch, uint40 until);
    /// @notice The number of signers in the bitmask differs from the quorum size.
    error WrongSignerCount(uint256 got, uint256 want);
    /// @notice The bitmask has a bit set at index `n` or above, where `n` is the committee's size.
    error SignerOutOfRange(uint256 bitmask, uint256 n);
    /// @notice The signatures are not exactly 64 bytes per signer.
    error WrongSignatureLength(uint256 got, uint256 want);
    /// @notice The signature for the committee's key `index` recovers to another address.
    error WrongSigner(uint256 index, address got, address want);
    /// @notice The list of markets that are notified of rotations is full.
    error TooManyListeners(uint256 got, uint256 max);
    /// @notice The reporter or listener already has the requested status, or its status was fixed at deployment.
    error NothingToChange(address got);

    /// @notice Epoch `epoch` began. Its keys, pins and scheme are stored permanently as the code of `blob`, after the
    /// first byte. The previous epoch can sign for overlapS more seconds.
    event CommitteeRotated(uint64 indexed epoch, bytes32 epochDigest, address blob);
    event KeyRemoved(address indexed key);
    event ReporterChanged(address indexed reporter, bool may);
    event ListenerChanged(address indexed listener, bool told);

    /// @notice The account that may rotate committees, remove keys, and set reporters and listeners.
    function governor() external view returns (address);
    /// @notice The Settlement contract that is permanently allowed to call `approveReport`.
    function settlement() external view returns (address);
    /// @notice The OracleStake contract, which may remove keys; 0 for none.
    function oracleStake() external view returns (address);
    /// @notice Seconds for which a replaced committee can still sign.
    function overlapS() external view returns (uint32);
    /// @notice The epoch to which newly accepted jobs are assigned.
    function currentEpoch() external view returns (uint64);
    /// @notice The oldest of the last eight epochs. It may already be retired.
    function oldestEpoch() external view returns (uint64);
    /// @notice The last timestamp at which the epoch's committee can sign. Returns the uint40 maximum for the current
    /// epoch, and 0 for an epoch older than `oldestEpoch`. Reverts if the epoch is 0 or in the future.
    function answersUntil(uint64 epoch) external view returns (uint40);
    /// @notice The epoch's signature scheme: 1 is ECDSA over secp256k1. Reverts if the epoch is 0 or in the future.
    function schemeOf(uint64 epoch) external view returns (uint8);
    /// @notice The size, quorum, keys and pins (SHA-256 of each node's TLS SubjectPublicKeyInfo) of the current or any
    /// past epoch. Reverts if the epoch is 0 or in the future.
    function committeeOf(uint64 epoch)
        external
        view
        returns (uint8 n, uint8 q, address[] memory keys, bytes32[] memory pins);
    /// @notice The hash that identifies the epoch's committee: keccak256("assay/committee/v1" ‖ chainId ‖ this ‖ epoch
    /// u64 ‖ n u8 ‖ q u8 ‖ keys ‖ pins). Reverts if the epoch is 0 or in the future.
    function epochDigest(uint64 epoch) external view returns (bytes32);
    /// @notice Whether `key` is in the epoch's committee, even if removed. Reverts if the epoch is 0 or in the future.
    function isSeated(uint64 epoch, address key) external view returns (bool);
    /// @notice Whether `key` has been permanently removed.
    function isRemoved(address key) external view returns (bool);
    /// @notice All removed keys, in order of removal.
    function removedKeys() external view returns (address[] memory);
    /// @notice Whether `reporter` may call `approveReport`.
    function isReporter(address reporter) external view returns (bool);
    /// @notice The points (accepted reports signed) of each of the epoch's keys, by index. All are 0 for an epoch older
    /// than `oldestEpoch`. Reverts if the epoch is 0 or in the future.
    function pointsOf(uint64 epoch) external view returns (uint64[] memory);

    /// @notice Reverts unless exactly q keys of the epoch signed `digest`, none of them is removed, and the epoch has
    /// begun and is not retired.
    /// @param bitmask bit i is set if the committee's key i signed
    /// @param signatures q × 64 bytes r‖s in ascending order of i, each with the s for which v = 27
    function verify(uint64 epoch, bytes32 digest, uint256 bitmask, bytes calldata signatures) external view;

    /// @notice Runs `verify` and gives each signer one point towards its pay. Gives no points if `seq` was already
    /// counted in this epoch, is 0, exceeds 32 bits, or is more than 16 behind the highest counted `seq`. Only a
    /// reporter (an authorised Settlement contract) may call. Reverts if `verify` would.
    function approveReport(uint64 epoch, uint64 seq, bytes32 digest, uint256 bitmask, bytes calldata signatures)
        external;

    /// @notice Begins the next epoch with scheme 1 and notifies the listeners. The previous epoch can sign for overlapS
    /// more seconds. Only the governor may call.
    /// Reverts if n is not 3f+1 from 4 to 31, the number of pins is not n, a key is zero, repeated or removed, more
    /// than eight epochs could sign at once, or a listener reverts.
    function rotate(address[] calldata keys, bytes32[] calldata pins) external returns (uint64 epoch);

    /// @notice Like `rotate`, with the keys packed as the scheme defines (20 bytes each in scheme 1). Only the governor
    /// may call. Also reverts if the scheme is not 1 or the length of `keys` is not a multiple of 20.
    function rotateScheme(uint8 scheme, bytes calldata keys, bytes32[] calldata pins) external returns (uint64 epoch);

    /// @notice Permanently bars a key from signing in any epoch. Only the governor or the OracleStake may call. Reverts
    /// if the key is zero or already removed, or if 4,096 keys have been removed.
    function removeKey(address key) external;

    /// @notice Grants or revokes another Settlement contract's permission to call `approveReport`. Only the governor
    /// may call. Reverts if `reporter` is zero or `settlement`, or if nothing would change.
    function setReporter(address reporter, bool may) external;

    /// @notice Adds (`told` is true) or removes a listener for rotations. A new listener is notified of the current
    /// epoch at once, unless it is 1. Only the governor may call. Reverts if the listener is zero or one of the two in
    /// Wiring, nothing would change, more than six listeners would exist besides those two, or the notification
    /// reverts.
    function setListener(address listener, bool told) external;
}
