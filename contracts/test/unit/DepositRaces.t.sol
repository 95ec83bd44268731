// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDepositFactory} from "../../src/interfaces/IDepositFactory.sol";
import {ITestDollar, World} from "../World.sol";

interface ICallingDollar is ITestDollar {
    function callOnce(address target, bytes calldata data, bool beforeItMoves) external;
    function succeeded() external view returns (bool);
}

/// @title What a hostile token or caller can do while an Order's price leaves its deposit address
/// @dev This contract is the vault.
contract DepositRacesTest is World {
    uint256 private constant CHANGE = AMOUNT - PRICE;
    bytes32 private constant ORDER = keccak256("an order");

    ICallingDollar private _token;
    IDepositFactory private _factory;

    function setUp() public override {
        super.setUp();
        _token = ICallingDollar(deploy("CallingDollar.sol:CallingDollar", ""));
        _factory = IDepositFactory(deploy("DepositFactory.sol:DepositFactory", abi.encode(this)));
    }

    function token() external view returns (address) {
        return address(_token);
    }

    function test_take_aRefundOutOfTheTransferGetsNoMoreThanTheChange() public {
        address deposit = _pay(ORDER);
        _token.callOnce(address(_factory), _refund(ORDER), false);
        _factory.take(ORDER, consumer.addr, 0, PRICE);
        assertTrue(_token.succeeded(), "the refund in between");
        assertEq(_token.balanceOf(address(this)), PRICE);
        assertEq(_token.balanceOf(consumer.addr), CHANGE);
        assertEq(_token.balanceOf(deposit), 0);
    }

    function test_take_aRefundBeforeTheTransferLeavesNoOrderPaid() public {
        address deposit = _pay(ORDER);
        _token.callOnce(address(_factory), _refund(ORDER), true);
        vm.expectRevert(abi.encodeWithSignature("ERC20InsufficientBalance(address,uint256,uint256)", deposit, 0, PRICE));
        _factory.take(ORDER, consumer.addr, 0, PRICE);
        assertEq(_token.balanceOf(deposit), AMOUNT);
    }

    /// @dev Whoever calls with too little gas gets all or nothing of the price; the change can only wait.
    function test_take_withAnyGasMovesThePriceOrNothing() public {
        uint256 waiting;
        uint256 refused;
        for (uint256 i = 0; i < 200; ++i) {
            bytes32 order = keccak256(abi.encode(i));
            address deposit = _pay(order);
            uint256 taken = _token.balanceOf(address(this));
            uint256 home = _token.balanceOf(consumer.addr);
            try _factory.take{gas: 60_000 + 1_000 * i}(order, consumer.addr, 0, PRICE) {
                assertEq(_token.balanceOf(address(this)), taken + PRICE);
                assertEq(_token.balanceOf(consumer.addr) + _token.balanceOf(deposit), home + CHANGE);
                if (_token.balanceOf(deposit) > 0) ++waiting;
            } catch {
                assertEq(_token.balanceOf(deposit), AMOUNT);
                ++refused;
            }
        }
        assertTrue(refused > 0, "some were refused");
        assertTrue(waiting > 0, "some left the change waiting");
        assertTrue(refused + waiting < 200, "some moved all");
    }

    function _pay(bytes32 order) private returns (address deposit) {
        deposit = _factory.addressOf(order, consumer.addr, 0);
        _token.faucet(deposit, AMOUNT);
    }

    function _refund(bytes32 order) private view returns (bytes memory) {
        return abi.encodeCall(IDepositFactory.refund, (order, consumer.addr, 0, address(_token)));
    }
}
