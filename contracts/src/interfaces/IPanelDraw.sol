// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @notice The kind of panel that decides an appeal.
enum Panel {
    NAMED, // the panel appointed at deployment, or later by the governor
    AWAITED, // a random panel that has not been selected yet
    DRAWN
}

/// @title Random selection of appeal panels
/// @notice Draws an appeal panel from the oracles registered with the OracleStake, so that no party chooses its
/// members.
///
/// - *Candidates* are the keys that had the OracleStake's minimum stake (bondMin) when the case was opened and for ageS
///   seconds before. Later unbonding, restaking or registration has no effect. The draw excludes the keys of the job's
///   committee, their operators' other keys, the job's parties, removed keys, and an operator's second key. It excludes
///   the first challenger only if enough candidates remain.
/// - *The seed* comes from the anchor block, delayBlocks after the block that opened the case. It is unknown before
///   that block and does not depend on the caller or the time of the draw. The block's hash is available for 8,191
///   blocks with EIP-2935, and for 256 without it.
/// - With `randao`, the seed uses the beacon chain's RANDAO from the block's header. The block's builder cannot change
///   it, but each earlier proposer can choose between two values by withholding a block. Without `randao`, the seed
///   uses the block's hash, which its validator can influence. That mode is for chains with known validators and no
///   RANDAO.
/// - The seed shuffles all slots of the oracle registry (`places`). The first `size` candidates form the panel. With
///   fewer candidates, no panel is drawn.
///
/// A panel is drawn only once per verdict, however often that verdict is challenged. A later verdict of a metered job
/// gets a new panel.
///
/// `shown` is the job's encoded record (IDisputable). This contract holds no funds.
///
/// Constructor: `PanelDraw(address court, address settlement, address oracleStake, address committee, Params params)`.
interface IPanelDraw {
    /// @notice The parameters of the draw. They are immutable.
    struct Params {
        /// @dev Number of members of a panel, 1 to 31.
        uint8 size;
        /// @dev Number of blocks from the start of a case to the anchor block, which provides the random seed; > 0.
        /// This delay must be far shorter than half of the court's voteWindowS.
        uint32 delayBlocks;
        /// @dev Seconds for which a candidate must have been staked. It must exceed a job's duration, so that an oracle
        /// cannot register in order to judge a particular job.
        uint32 ageS;
        /// @dev Whether the seed uses the beacon chain's randomness (RANDAO) from the block header instead of the block
        /// hash.
        bool randao;
    }

    /// @notice The inputs, besides the job, that determine one verdict's panel. They are set at its first challenge.
    struct Draw {
        uint64 anchor; // number of the block that gives the seed
        uint40 openedAt;
        uint40 challengeUntil; // challenge deadline, which identifies the verdict; 0 if no draw was requested
        uint16 places; // number of the OracleStake's registry slots when the case was opened
        Panel panel; // the result of the draw
        address challenger; // the first challenger
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice The anchor block, which provides the seed, is not yet a past block, or its hash is no longer available.
    error BlockUnknown(uint64 anchor);
    /// @notice The caller is not the dispute court.
    error NotCourt(address got, address want);
    /// @notice The job has no pending panel draw.
    error NothingToDraw(uint64 jobId);
    /// @notice The panel member's oracle key has been removed or punished, so it may not vote.
    error MayNotVote(address member);

    /// @notice The panel can be drawn after block `anchor`, with IDisputeCourt.drawPanel.
    event PanelAwaited(uint64 indexed jobId, uint64 anchor, uint16 places);
    /// @notice The random selection of a panel finished. `members` is empty if there were too few candidates.
    event PanelDrawn(uint64 indexed jobId, address[] members);

    /// @notice Returns the dispute court, the only caller of `summon`, `draw` and `penalise`.
    function court() external view returns (address);
    /// @notice Returns the contract that provides job data (IDisputable).
    function settlement() external view returns (address);
    /// @notice Returns the registry from which panels are drawn.
    function oracleStake() external view returns (address);
    /// @notice Returns the OracleCommittee.
    function committee() external view returns (address);
    /// @notice Returns the parameters of the draw.
    function params() external view returns (Params memory);

    /// @notice Returns whether block `anchor` is the current or a future block, or its hash is still available.
    function isReachable(uint64 anchor) external view returns (bool);

    /// @notice Returns the inputs and result of the job's latest panel selection, and the most recently selected
    /// members.
    function drawOf(uint64 jobId) external view returns (Draw memory made, address[] memory members);
    /// @notice Returns the job's most recently drawn members, or an empty list if there are none.
    function membersOf(uint64 jobId) external view returns (address[] memory);

    /// @notice Returns how many oracles with distinct operators could be drawn if a job reported in `epoch` were
    /// appealed now. The count does not exclude the job's parties.
    function candidates(uint64 epoch) external view returns (uint256);

    /// @notice Returns the members that `draw` would select, or an empty list if there are too few candidates.
    /// @dev Reverts if `shown` is invalid, the anchor's hash is unavailable, or a required header is not the anchor's.
    /// @param header the anchor block's RLP-encoded header; ignored without `randao`
    function foresee(bytes calldata shown, bytes calldata header) external view returns (address[] memory members);

    /// @notice Requests a panel for the job's verdict. Only the court may call it. If the verdict was challenged
    /// before, it keeps its panel. If its draw is still pending, it keeps its anchor block while `isReachable` holds.
    /// In other cases, the function returns NAMED (the appointed panel decides) if too few keys are registered, and
    /// AWAITED otherwise.
    /// @dev Reverts if `shown` is invalid.
    function summon(bytes calldata shown, address challenger) external returns (Panel panel);

    /// @notice Draws the panel. Only the court may call it. Returns NAMED (the appointed panel decides) if there are
    /// too few candidates. If the anchor's hash is no longer available, a later block becomes the anchor and the panel
    /// stays AWAITED.
    /// @dev Reverts if no draw is pending, the anchor is not yet a past block, or `shown` or a required header is
    /// invalid.
    function draw(bytes calldata shown, bytes calldata header) external returns (Panel panel);

    /// @notice Reverts if a drawn member may not vote because it was removed or punished.
    function requireAble(address member) external view;

    /// @notice Takes up to `penalty` from the stake of each member of the job's panel whose bit is not set in `spared`.
    /// Only the court may call it. Does nothing if the OracleStake names another PanelDraw, as it does after an
    /// upgrade.
    function penalise(uint64 jobId, uint256 spared, uint96 penalty) external;
}
