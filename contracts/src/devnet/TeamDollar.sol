// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {TestDollar} from "./TestDollar.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";

/// @title A test dollar that only a network's team mints, directly or through single-use invitations
/// @notice An invitation is a private key. The contract stores its address, and its holder signs the recipient, so
/// that the transaction's sender cannot redirect the dollars.
contract TeamDollar is TestDollar {
    /// @param expiresAt The last second of chain time at which the invitation can be redeemed.
    struct Invitation {
        uint96 amount;
        uint40 expiresAt;
    }

    bytes32 private constant REDEMPTION_TYPEHASH = keccak256("Redemption(address recipient)");

    /// @notice An invitation's amount and expiry. Both are zero if the invitation is unknown or used.
    mapping(address invitation => Invitation) public invitationOf;
    /// @notice The account that may mint, create invitations and name its successor.
    address public minter;

    event MinterChanged(address indexed previous, address indexed minter);
    event Invited(address indexed invitation, uint96 amount, uint40 expiresAt);
    event InvitationRedeemed(address indexed invitation, address indexed recipient, uint96 amount);

    /// @notice The caller is not the minter. Ask the network's team for an invitation.
    error NotMinter(address got, address want);
    /// @notice The invitation is unknown, used or expired, or it was signed for another recipient.
    error InvitationNotValid(address invitation);

    modifier onlyMinter() {
        if (msg.sender != minter) revert NotMinter(msg.sender, minter);
        _;
    }

    constructor(address minter_) {
        _setMinter(minter_);
    }

    /// @notice Makes `successor` the minter at once. Open invitations stay valid. Only the minter may call it.
    function setMinter(address successor) external onlyMinter {
        _setMinter(successor);
    }

    /// @notice Mints `amount` for `to`. Only the minter may call it. Reverts above FAUCET_MAX.
    function faucet(address to, uint256 amount) external override onlyMinter {
        if (amount > FAUCET_MAX) revert FaucetCapExceeded(amount, FAUCET_MAX);
        _mint(to, amount);
    }

    /// @notice Sets each invitation's amount and expiry. An amount of 0 cancels the invitation. Only the minter may
    /// call it.
    function invite(address[] calldata invitations, uint96 amount, uint40 expiresAt) external onlyMinter {
        for (uint256 i = 0; i < invitations.length; ++i) {
            invitationOf[invitations[i]] = Invitation(amount, expiresAt);
            emit Invited(invitations[i], amount, expiresAt);
        }
    }

    /// @notice Mints an invitation's amount for `recipient`, once. Anyone may call it. Reverts unless the signer is a
    /// valid invitation.
    /// @param signature The invitation key's signature over the EIP-712 struct `Redemption(address recipient)`, in the
    /// token's domain.
    function redeem(address recipient, bytes calldata signature) external {
        bytes32 digest = _hashTypedDataV4(keccak256(abi.encode(REDEMPTION_TYPEHASH, recipient)));
        address invitation = ECDSA.recoverCalldata(digest, signature);
        Invitation memory found = invitationOf[invitation];
        if (found.amount == 0 || block.timestamp > found.expiresAt) revert InvitationNotValid(invitation);

        delete invitationOf[invitation];
        emit InvitationRedeemed(invitation, recipient, found.amount);
        _mint(recipient, found.amount);
    }

    function _setMinter(address successor) private {
        if (successor == address(0)) revert ERC20InvalidSender(successor);
        emit MinterChanged(minter, successor);
        minter = successor;
    }
}
