// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Rewards in addition to job payments, bounded by fees
/// @notice For each epoch the publisher posts a Merkle root of every account's cumulative rewards. A claim pays the
/// part that is still unpaid, so rewards cannot be claimed twice and do not expire.
///
/// Two limits hold for any root. Total payouts are at most emissionBps/10,000 of the fees that the FeeRouter counted in
/// finished epochs. An account's payouts are at most the same share of the fees that its leaf attributes to its own
/// work. Anyone can check those fees against events during rootDelayS, while the governor can still veto. Since
/// emissionBps ≤ EMISSION_BPS_MAX < 10,000, paying fees in order to earn rewards makes a loss.
///
/// With H = keccak256, a leaf is H(H(account ‖ amount ‖ fees)) over three ABI words, with both amounts cumulative. An
/// inner node is H of its two children in ascending order (OpenZeppelin's standard Merkle tree). Leaves are hashed
/// twice, so that an inner node cannot be presented as a leaf.
///
/// This contract is a TokenVault module. Constructor: `RewardDistributor(address vault, address governor, address
/// feeRouter, address publisher, uint16 emissionBps, uint32 rootDelayS)`.
interface IRewardDistributor {
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is not the publisher.
    error NotPublisher(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The amount is zero.
    error ZeroAmount();
    /// @notice The emission share is outside its fixed bounds, in basis points.
    error ShareOutOfRange(uint16 got, uint16 min, uint16 max);
    /// @notice The epoch has not ended, is already published, or is too far ahead for one call.
    error WrongEpoch(uint64 got, uint64 min, uint64 max);
    /// @notice The previous root is still in its veto period.
    error RootPending(uint64 epoch, uint40 claimableFrom);
    /// @notice No root is in its veto period.
    error NothingPending();
    /// @notice The root's total is below the previous root's total, above the emission share of fees, or above the
    /// amount funded.
    error TotalOutOfRange(uint256 got, uint256 min, uint256 max);
    /// @notice The Merkle proof does not match the current reward root.
    error WrongProof(address account, uint256 amount);
    /// @notice The leaf's amount exceeds the emission share of the leaf's fees.
    error AboveFees(uint256 got, uint256 max);
    /// @notice The account has already claimed all its rewards.
    error NothingToClaim(address account);
    /// @notice This claim would raise the sum of all claims above the total published with the root.
    error TotalExceeded(uint256 got, uint256 max);

    event RewardsFunded(address indexed from, uint256 amount);
    event RootPublished(uint64 indexed epoch, bytes32 root, uint256 total, uint40 claimableFrom);
    event RootVetoed(uint64 indexed epoch, bytes32 root);
    event RewardClaimed(address indexed account, uint256 amount, uint256 cumulative);
    event PublisherSet(address publisher);

    /// @notice The TokenVault that holds the funds.
    function vault() external view returns (address);
    /// @notice The account that may veto a root and replace the publisher.
    function governor() external view returns (address);
    /// @notice The contract that supplies the current epoch and each epoch's fees.
    function feeRouter() external view returns (address);
    /// @notice The account that may publish roots.
    function publisher() external view returns (address);
    /// @notice The maximum share of fees that can be paid as rewards, in basis points.
    function emissionBps() external view returns (uint16);
    /// @notice The upper bound of emissionBps: 9,000.
    function EMISSION_BPS_MAX() external view returns (uint16);
    /// @notice Seconds between a root's publication and its first claim.
    function rootDelayS() external view returns (uint32);
    /// @notice The last epoch that was published and not vetoed. Initially the epoch before deployment.
    function lastEpoch() external view returns (uint64);
    /// @notice The emissionBps share of the fees from the epoch of deployment up to lastEpoch.
    function emissionMax() external view returns (uint256);
    /// @notice The total ever funded, in token base units. Claims do not reduce it.
    function funded() external view returns (uint256);
    /// @notice The total paid to `account`, in token base units.
    function claimedOf(address account) external view returns (uint256);
    /// @notice The total paid to all accounts, in token base units.
    function totalClaimed() external view returns (uint256);
    /// @notice The root against which claims are proved now, and its total.
    function currentRoot() external view returns (bytes32 root, uint256 total);

    /// @notice Irrevocably adds `amount` of the caller's vault credit to the reward funds. Anyone may call. Reverts if
    /// `amount` is 0 or above the caller's credit.
    function fund(uint256 amount) external;

    /// @notice Posts the root of cumulative rewards up to the end of `epoch`. It becomes claimable after rootDelayS.
    /// Only the publisher may call.
    /// Reverts if a root is pending, or if `epoch` has not ended or is not 1 to 64 epochs after lastEpoch. Also reverts
    /// if `total` is below the previous total, above `funded`, or above emissionMax including the new epochs.
    function publish(uint64 epoch, bytes32 root, uint256 total) external;

    /// @notice Discards the pending root. Only the governor may call; the emergency role can call through the governor
    /// (an access manager) without delay. Reverts if no root is in its veto period.
    function veto() external;

    /// @notice Replaces the publisher. Only the governor may call. Reverts if the address is zero.
    function setPublisher(address publisher_) external;

    /// @notice Pays an account's unclaimed rewards into its vault credit. Anyone may call, for any account. Reverts if
    /// the proof does not match the current root, `amount` exceeds the emission share of `fees`, nothing is unclaimed,
    /// or total claims would exceed the root's total.
    /// @param amount the account's cumulative rewards
    /// @param fees the cumulative fees paid for the account's own work
    function claim(address account, uint256 amount, uint256 fees, bytes32[] calldata proof) external;
}
