// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IOracleStake, OracleRegistration} from "../interfaces/IOracleStake.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";

/// @title Oracle stake: registration, unbonding and the minimum stake
abstract contract OracleBonds is IOracleStake, EIP712 {
    struct Bond {
        address operator;
        uint96 staked;
        uint96 unbonding; // part of staked
        uint40 availableAt;
        uint16 place; // index in _keys plus 1; 0 if not registered
        bool punished; // permanent; survives deregistration
        // The periods in which the key is eligible for appeal panels: the start and end of the previous period, and the
        // start of the current period. 0 means none. 32-bit timestamps last until the year 2106.
        uint32 stoodFrom;
        uint32 stoodUntil;
        uint32 standsFrom;
    }

    uint256 private constant ORACLES_MAX = 1_024;
    bytes32 private constant REGISTRATION_TYPEHASH =
        keccak256("OracleRegistration(address operator,address key,uint40 expiry)");

    address public immutable vault;
    address public immutable committee;
    address public immutable insurance;
    address public immutable panelDraw;
    uint96 internal immutable BOND_MIN;
    uint96 internal immutable REWARD_CAP;
    uint32 internal immutable UNBONDING_DELAY_S;
    uint32 internal immutable ANSWERS_AFTER_S;
    uint32 internal immutable BOND_GRACE_S;
    uint32 internal immutable PAY_PERIOD_S;
    uint40 private immutable BONDED_FROM;
    /// @dev Half of bondMin, rounded up. A penalised key stays eligible for appeal panels until its active stake falls
    /// below this amount. With bondMin as the limit, one panel whose members all fail to vote could leave no eligible
    /// keys.
    uint96 private immutable CANDIDATE_MIN;

    mapping(address key => Bond) internal _bonds;
    mapping(address key => uint40) private _penalisedAt;
    /// @dev The registered keys. A key keeps its index (its place) while it is registered, so that deregistering one
    /// key cannot change which other keys PanelDraw selects with a given random seed.
    address[] private _keys;
    uint16[] private _freePlaces;

    constructor(address vault_, address committee_, address insurance_, address panelDraw_, Params memory p)
        EIP712(AssayHash.NAME, AssayHash.VERSION)
    {
        if (vault_ == address(0) || insurance_ == address(0)) revert ZeroAddress();
        uint256 slashableS = uint256(IOracleCommittee(committee_).overlapS()) + p.answersAfterS;
        if (p.unbondingDelayS <= slashableS) revert UnbondingTooShort(p.unbondingDelayS, slashableS + 1);
        vault = vault_;
        committee = committee_;
        insurance = insurance_;
        panelDraw = panelDraw_;
        BOND_MIN = p.bondMin;
        CANDIDATE_MIN = p.bondMin - p.bondMin / 2;
        REWARD_CAP = p.rewardCap;
        UNBONDING_DELAY_S = p.unbondingDelayS;
        ANSWERS_AFTER_S = p.answersAfterS;
        BOND_GRACE_S = p.bondGraceS;
        PAY_PERIOD_S = p.payPeriodS;
        BONDED_FROM = uint40(block.timestamp) + p.bondGraceS;
    }

    modifier onlyOperator(address key) {
        address operator = _bonds[key].operator;
        if (operator == address(0)) revert NotRegistered(key);
        if (msg.sender != operator) revert NotOperator(msg.sender, operator);
        _;
    }

    function params() external view returns (Params memory) {
        return Params({
            bondMin: BOND_MIN,
            rewardCap: REWARD_CAP,
            unbondingDelayS: UNBONDING_DELAY_S,
            answersAfterS: ANSWERS_AFTER_S,
            bondGraceS: BOND_GRACE_S,
            payPeriodS: PAY_PERIOD_S
        });
    }

    function domainSeparator() external view returns (bytes32) {
        return _domainSeparatorV4();
    }

    function bondOf(address key)
        external
        view
        returns (address operator, uint96 staked, uint96 unbonding, uint40 availableAt, bool punished)
    {
        Bond storage bond = _bonds[key];
        return (bond.operator, bond.staked, bond.unbonding, bond.availableAt, bond.punished);
    }

    function activeStakeOf(address key) public view returns (uint96) {
        Bond storage bond = _bonds[key];
        return bond.staked - bond.unbonding;
    }

    function oracleCount() external view returns (uint256) {
        return _keys.length - _freePlaces.length;
    }

    function places() external view returns (uint16) {
        return uint16(_keys.length);
    }

    function oracleAt(uint256 place) external view returns (address) {
        return _keys[place];
    }

    /// @dev Ignores stake changes after `openedAt`. Otherwise an operator that knows the random seed could change its
    /// stake to join or avoid an appeal panel.
    function jurorAt(uint256 place, uint40 openedAt, uint32 ageS)
        external
        view
        returns (address key, address operator)
    {
        key = _keys[place];
        if (BOND_MIN == 0 || key == address(0)) return (address(0), address(0));
        Bond storage bond = _bonds[key];
        bool inPrior = bond.stoodFrom != 0 && uint256(bond.stoodFrom) + ageS <= openedAt && bond.stoodUntil > openedAt;
        bool inCurrent = bond.standsFrom != 0 && uint256(bond.standsFrom) + ageS <= openedAt;
        return inPrior || inCurrent ? (key, bond.operator) : (address(0), address(0));
    }

    function register(OracleRegistration calldata registration, uint96 amount, bytes calldata keySignature) external {
        address key = registration.key;
        if (msg.sender != registration.operator) revert NotOperator(msg.sender, registration.operator);
        if (block.timestamp > registration.expiry) revert RegistrationExpired(block.timestamp, registration.expiry);
        Bond storage bond = _bonds[key];
        if (bond.punished) revert Punished(key);
        if (bond.operator != address(0)) revert AlreadyRegistered(key);
        if (amount == 0) revert ZeroAmount();
        if (amount < BOND_MIN) revert StakeTooSmall(amount, BOND_MIN);
        if (_keys.length - _freePlaces.length == ORACLES_MAX) revert TooManyOracles(ORACLES_MAX + 1, ORACLES_MAX);
        bytes32 structHash = keccak256(abi.encode(REGISTRATION_TYPEHASH, registration));
        address signer = ECDSA.recoverCalldata(_hashTypedDataV4(structHash), keySignature);
        if (signer != key) revert WrongKeySignature(signer, key);
        bond.operator = msg.sender;
        bond.place = _allocatePlace(key);
        (bond.stoodFrom, bond.stoodUntil, bond.standsFrom) = (0, 0, 0);
        emit OracleRegistered(key, msg.sender);
        _stake(key, bond, amount);
    }

    function addStake(address key, uint96 amount) external onlyOperator(key) {
        if (amount == 0) revert ZeroAmount();
        _stake(key, _bonds[key], amount);
    }

    function requestUnbonding(address key, uint96 amount) external onlyOperator(key) {
        Bond storage bond = _bonds[key];
        if (amount == 0) revert ZeroAmount();
        if (bond.availableAt != 0) revert UnbondingPending(key, bond.unbonding, bond.availableAt);
        if (amount > bond.staked) revert StakeTooSmall(bond.staked, amount);
        uint96 left = bond.staked - amount;
        if (left < BOND_MIN && _isSeatedNow(key)) revert StillSeated(key, left, BOND_MIN);
        // A key that became eligible for appeal panels again must keep bondMin for answersAfterS. Only one previous
        // period of eligibility is stored, and a panel selection in progress may still need that period.
        uint256 lockedUntil = uint256(bond.standsFrom) + ANSWERS_AFTER_S;
        if (left < BOND_MIN && bond.stoodFrom != 0 && block.timestamp <= lockedUntil) {
            revert TooEarly(block.timestamp, lockedUntil + 1);
        }
        bond.unbonding = amount;
        bond.availableAt = uint40(block.timestamp) + UNBONDING_DELAY_S;
        _updatePanelEligibility(bond, BOND_MIN);
        emit OracleUnbonding(key, amount, bond.availableAt);
    }

    function cancelUnbonding(address key) external onlyOperator(key) {
        Bond storage bond = _bonds[key];
        if (bond.availableAt == 0) revert NothingUnbonding(key);
        emit OracleUnbondingCancelled(key, bond.unbonding);
        bond.unbonding = 0;
        bond.availableAt = 0;
        _updatePanelEligibility(bond, CANDIDATE_MIN);
    }

    /// @dev A key that joined the committee after its unbonding request must also keep bondMin. Otherwise the stake
    /// could be withdrawn while the key signs reports.
    function withdraw(address key) external onlyOperator(key) {
        Bond storage bond = _bonds[key];
        if (bond.availableAt == 0) revert NothingUnbonding(key);
        if (block.timestamp < bond.availableAt) revert TooEarly(block.timestamp, bond.availableAt);
        uint96 amount = bond.unbonding;
        uint96 left = bond.staked - amount;
        if (left < BOND_MIN && _isSeatedNow(key)) revert StillSeated(key, left, BOND_MIN);
        bond.staked = left;
        bond.unbonding = 0;
        bond.availableAt = 0;
        if (left == 0) _deregister(bond);
        emit OracleUnstaked(key, amount, left);
        ITokenVault(vault).giveCredit(msg.sender, amount);
    }

    function resign(address key) external onlyOperator(key) {
        if (!_isSeatedNow(key)) revert NotSeated(key);
        emit OracleResigned(key);
        IOracleCommittee(committee).removeKey(key);
    }

    function dropUnbonded(address key) external {
        if (block.timestamp < BONDED_FROM) revert TooEarly(block.timestamp, BONDED_FROM);
        if (!_isSeatedNow(key)) revert NotSeated(key);
        uint96 staked = activeStakeOf(key);
        if (staked >= BOND_MIN) revert EnoughStake(key, staked, BOND_MIN);
        uint256 graceEndsAt = uint256(_penalisedAt[key]) + BOND_GRACE_S;
        if (_penalisedAt[key] != 0 && block.timestamp < graceEndsAt) revert TooEarly(block.timestamp, graceEndsAt);
        emit OracleDropped(key, staked);
        IOracleCommittee(committee).removeKey(key);
    }

    function penalise(address key, uint96 amount) external {
        if (msg.sender != panelDraw) revert NotPanelDraw(msg.sender, panelDraw);
        Bond storage bond = _bonds[key];
        uint96 taken = bond.staked < amount ? bond.staked : amount;
        if (taken == 0) return;
        bond.staked -= taken;
        if (bond.unbonding > bond.staked) bond.unbonding = bond.staked;
        if (bond.unbonding == 0) bond.availableAt = 0;
        _updatePanelEligibility(bond, CANDIDATE_MIN);
        _penalisedAt[key] = uint40(block.timestamp);
        emit OraclePenalised(key, taken);
        ITokenVault(vault).burn(taken);
    }

    /// @dev Confiscates the key's whole stake, including the unbonding part, deregisters it and marks it punished.
    function _confiscateStake(address key) internal returns (uint96 taken) {
        Bond storage bond = _bonds[key];
        taken = bond.staked;
        bond.staked = 0;
        bond.unbonding = 0;
        bond.availableAt = 0;
        if (bond.place != 0) _deregister(bond);
        bond.punished = true;
    }

    function _isSeatedNow(address key) internal view returns (bool) {
        IOracleCommittee oracles = IOracleCommittee(committee);
        return oracles.isSeated(oracles.currentEpoch(), key) && !oracles.isRemoved(key);
    }

    function _stake(address key, Bond storage bond, uint96 amount) private {
        uint256 staked = uint256(bond.staked) + amount;
        if (staked > type(uint96).max) revert StakeTooLarge(staked, type(uint96).max);
        bond.staked = uint96(staked);
        _updatePanelEligibility(bond, CANDIDATE_MIN);
        emit OracleStaked(key, amount, uint96(staked));
        ITokenVault(vault).takeCredit(msg.sender, amount);
    }

    function _allocatePlace(address key) private returns (uint16 place) {
        uint256 free = _freePlaces.length;
        if (free == 0) {
            _keys.push(key);
            return uint16(_keys.length);
        }
        place = _freePlaces[free - 1];
        _freePlaces.pop();
        _keys[place - 1] = key;
    }

    function _deregister(Bond storage bond) private {
        uint16 place = bond.place;
        _keys[place - 1] = address(0);
        _freePlaces.push(place);
        bond.operator = address(0);
        bond.place = 0;
    }

    /// @dev Records the start or end of the key's eligibility for appeal panels after its active stake changes.
    /// @param keepMin the minimum active stake that an already eligible key needs to stay eligible
    function _updatePanelEligibility(Bond storage bond, uint96 keepMin) private {
        bool isEligible = bond.staked - bond.unbonding >= (bond.standsFrom == 0 ? BOND_MIN : keepMin);
        if (isEligible == (bond.standsFrom != 0)) return;
        if (isEligible) {
            bond.standsFrom = uint32(block.timestamp);
        } else {
            (bond.stoodFrom, bond.stoodUntil, bond.standsFrom) = (bond.standsFrom, uint32(block.timestamp), 0);
        }
    }
}
