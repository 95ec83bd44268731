// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ITestDollar} from "../ITestDollar.sol";
import {Test} from "../Test.sol";

interface ITeamDollar is ITestDollar {
    error NotMinter(address got, address want);
    error InvitationNotValid(address invitation);
    error ERC20InvalidSender(address sender);

    function minter() external view returns (address);
    function setMinter(address successor) external;
    function invite(address[] calldata invitations, uint96 amount, uint40 expiresAt) external;
    function redeem(address recipient, bytes calldata signature) external;
}

contract TeamDollarTest is Test {
    address private constant GUEST = address(0xbeef);
    address private constant THIEF = address(0xbad);
    uint256 private constant CODE = 0xc0de;
    bytes4 private constant NOT_VALID = ITeamDollar.InvitationNotValid.selector;

    ITeamDollar private _token;
    uint40 private _expiresAt;

    function setUp() public {
        _token = _deploy();
        _expiresAt = uint40(vm.getBlockTimestamp() + 1 days);
        _token.invite(_codes(), 50, _expiresAt);
    }

    function test_onlyTheMinterMintsAndInvites() public {
        _token.faucet(GUEST, 7);
        assertEq(_token.balanceOf(GUEST), 7);
        vm.expectPartialRevert(ITestDollar.FaucetCapExceeded.selector);
        _token.faucet(GUEST, 10_000e6 + 1);

        address[] memory codes = _codes();
        vm.startPrank(THIEF);
        vm.expectPartialRevert(ITeamDollar.NotMinter.selector);
        _token.faucet(THIEF, 1);
        vm.expectPartialRevert(ITeamDollar.NotMinter.selector);
        _token.invite(codes, 1, _expiresAt);
    }

    function test_theSuccessorReplacesTheMinter() public {
        address[] memory codes = _codes();
        _token.setMinter(GUEST);
        assertEq(_token.minter(), GUEST);
        vm.expectPartialRevert(ITeamDollar.NotMinter.selector);
        _token.faucet(THIEF, 1);
        vm.expectPartialRevert(ITeamDollar.NotMinter.selector);
        _token.invite(codes, 1, _expiresAt);
        vm.expectPartialRevert(ITeamDollar.NotMinter.selector);
        _token.setMinter(address(this));

        _token.redeem(GUEST, _sign(GUEST));
        vm.prank(GUEST);
        _token.faucet(GUEST, 7);
        assertEq(_token.balanceOf(GUEST), 57);
    }

    function test_theSuccessorIsNotTheZeroAddress() public {
        vm.expectPartialRevert(ITeamDollar.ERC20InvalidSender.selector);
        _token.setMinter(address(0));
    }

    function test_anyoneRelaysAnInvitationOnce() public {
        bytes memory signed = _sign(GUEST);
        vm.prank(THIEF);
        _token.redeem(GUEST, signed);
        assertEq(_token.balanceOf(GUEST), 50);

        _refused(GUEST, signed);
        _refused(THIEF, _sign(THIEF));
        assertEq(_token.totalSupply(), 50);
    }

    function test_aRelayerCannotRedirectIt() public {
        _refused(THIEF, _sign(GUEST));
    }

    function test_replay_failsOnAnotherTokenOrChain() public {
        bytes memory signed = _sign(GUEST);
        ITeamDollar first = _token;
        _token = _deploy();
        _token.invite(_codes(), 50, _expiresAt);
        _refused(GUEST, signed);

        _token = first;
        vm.chainId(5);
        _refused(GUEST, signed);
    }

    function test_itIsValidUntilItsExpiry() public {
        vm.warp(_expiresAt + 1);
        _refused(GUEST, _sign(GUEST));
        vm.warp(_expiresAt);
        _token.redeem(GUEST, _sign(GUEST));
        assertEq(_token.balanceOf(GUEST), 50);
    }

    function test_theMinterCancelsItWithNoAmount() public {
        _token.invite(_codes(), 0, _expiresAt);
        _refused(GUEST, _sign(GUEST));
    }

    function _deploy() private returns (ITeamDollar) {
        return ITeamDollar(vm.deployCode("TeamDollar.sol:TeamDollar", abi.encode(address(this))));
    }

    function _codes() private pure returns (address[] memory codes) {
        codes = new address[](1);
        codes[0] = vm.addr(CODE);
    }

    function _sign(address recipient) private view returns (bytes memory) {
        bytes32 redemption = keccak256(abi.encode(keccak256("Redemption(address recipient)"), recipient));
        (uint8 v, bytes32 r, bytes32 s) =
            vm.sign(CODE, keccak256(abi.encodePacked("\x19\x01", _token.DOMAIN_SEPARATOR(), redemption)));
        return abi.encodePacked(r, s, v);
    }

    function _refused(address recipient, bytes memory signature) private {
        vm.expectPartialRevert(NOT_VALID);
        _token.redeem(recipient, signature);
    }
}
