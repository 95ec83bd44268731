// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The registry of model ids and their verification tolerances
/// @notice A model's id is keccak256("assay/model/v1" ‖ sha256(weights) ‖ sha256(tokenizer) ‖ utf8(precision profile)),
/// the `model` of a job specification. An entry is keyed by registrar and id, and its description never changes. A
/// later version of a model family is a new entry. The governor's entries are the network's own list. Any other
/// registrar posts a bond for each entry, which is burned if the governor revokes the entry while the bond is held.
/// Each registrar has its own namespace, so no registrar can take a name or an id from another.
///
/// A module of the vault. Constructor:
/// `ModelRegistry(address vault, address governor, uint96 bond, uint32 bondS, address founder)`.
interface IModelRegistry {
    struct Model {
        bytes32 family; // the registrar's own name for the series of versions
        uint32 version; // within the family, from 1
        uint32 bandPpb; // the tolerance: largest relative L2 distance between honest runs, in parts per billion
        uint8 margin; // distances above margin · band are rejected; between band and margin · band, inconclusive
        uint40 registeredAt;
        uint40 bondUntil; // the bond is locked until then; 0 if there is no bond, as for the governor's entries
        bool bonded; // the bond is still held
        bool revoked;
        bytes32 weightsHash; // SHA-256
        bytes32 tokenizerHash; // SHA-256
        string profile; // precision profile, such as "fp32"
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The weights hash or the tokenizer hash is zero.
    error ZeroHash();
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is not the founder, the only account that may call `registerFirst`.
    error NotFounder(address got, address want);
    /// @notice The period for `registerFirst` ended at `want`.
    error FoundingEnded(uint256 got, uint40 want);
    /// @notice The precision profile is empty or longer than `max` bytes.
    error WrongProfileLength(uint256 got, uint256 max);
    /// @notice The tolerance band is zero or above its limit.
    error BandOutOfRange(uint32 got, uint32 max);
    /// @notice The margin is zero. It must be at least 1.
    error WrongMargin(uint8 got);
    /// @notice The registrar has already registered this model.
    error AlreadyRegistered(address registrar, bytes32 id);
    /// @notice The registrar has no such model or version.
    error UnknownModel(address registrar, bytes32 id);
    /// @notice The entry is already revoked.
    error AlreadyRevoked(address registrar, bytes32 id);
    /// @notice No bond is held for this entry.
    error NoBond(address registrar, bytes32 id);
    /// @notice The bond cannot be returned yet. It is locked up to and including `want`.
    error BondStillAnswers(uint256 got, uint40 want);

    event ModelRegistered(
        address indexed registrar,
        bytes32 indexed id,
        bytes32 indexed family,
        uint32 version,
        bytes32 weightsHash,
        bytes32 tokenizerHash,
        string profile,
        uint32 bandPpb,
        uint8 margin,
        uint96 bond
    );
    event ModelRevoked(address indexed registrar, bytes32 indexed id, bytes32 reason, uint96 burned);
    event BondReturned(address indexed registrar, bytes32 indexed id, uint96 amount);

    /// @notice Returns the vault that holds the bonds.
    function vault() external view returns (address);

    /// @notice Returns the governor, which may revoke entries and posts no bond.
    function governor() external view returns (address);

    /// @notice Returns the bond for one entry, in token base units.
    function bond() external view returns (uint96);

    /// @notice Returns how long a bond is locked, in seconds.
    function bondS() external view returns (uint32);

    /// @notice Returns the account that may call `registerFirst`.
    function founder() external view returns (address);

    /// @notice Returns the last second at which `registerFirst` may be called.
    function foundingEndsAt() external view returns (uint40);

    /// @notice Returns the id of the model with these hashes and this precision profile.
    function idOf(bytes32 weightsHash, bytes32 tokenizerHash, string calldata profile) external pure returns (bytes32);

    /// @notice Returns a registrar's entry, even if it is revoked. Reverts if the entry is unknown.
    function modelOf(address registrar, bytes32 id) external view returns (Model memory);

    /// @notice Returns whether the registrar has registered this model and the entry is not revoked.
    function isListed(address registrar, bytes32 id) external view returns (bool);

    /// @notice Returns the number of versions in a registrar's family.
    function versionsOf(address registrar, bytes32 family) external view returns (uint32);

    /// @notice Returns the model id of a version. Versions start at 1. Reverts if the version does not exist.
    function versionAt(address registrar, bytes32 family, uint32 version) external view returns (bytes32 id);

    /// @notice Registers the next version of the caller's family. Anyone may call it. Unless the caller is the
    /// governor, `bond` is taken from its vault credit and locked for bondS. Reverts if a hash or the margin is zero,
    /// the profile is not 1 to 32 bytes long, `bandPpb` is not 1 to 100,000,000, the caller has already registered the
    /// model, or its credit is too small.
    function register(
        bytes32 family,
        bytes32 weightsHash,
        bytes32 tokenizerHash,
        string calldata profile,
        uint32 bandPpb,
        uint8 margin
    ) external returns (bytes32 id);

    /// @notice Registers an entry for the governor, so that a new network need not wait for its timelock. Only the
    /// founder may call it. Reverts if more than one day has passed since deployment, and for the arguments that
    /// `register` rejects.
    function registerFirst(
        bytes32 family,
        bytes32 weightsHash,
        bytes32 tokenizerHash,
        string calldata profile,
        uint32 bandPpb,
        uint8 margin
    ) external returns (bytes32 id);

    /// @notice Permanently revokes an entry, and burns its bond if that is still held. Only the governor may call it.
    /// Reverts if the entry is unknown or already revoked.
    function revoke(address registrar, bytes32 id, bytes32 reason) external;

    /// @notice Returns an entry's bond to the registrar's vault credit. Anyone may call it. Reverts if the entry is
    /// unknown, no bond is held for it, or `bondUntil` has not passed.
    function returnBond(address registrar, bytes32 id) external;
}
