// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Offer, Order, Report} from "../interfaces/AssayTypes.sol";

/// @title Raw calldata access to an Order's fields, by 32-byte word index
/// @dev The compiler checks a calldata field's width on every read, which costs about 3,000 gas per job. `word` skips
/// that check, so the caller must bound each value.
library OrderWords {
    uint256 internal constant CONSUMER = 0;
    uint256 internal constant OFFER_HASH = 2;
    uint256 internal constant MATCHER = 3;
    uint256 internal constant REGIONS = 5;
    uint256 internal constant GRADE = 6;
    uint256 internal constant AMOUNT = 8;
    uint256 internal constant PRICE_MAX = 9;
    uint256 internal constant FEE_BPS_MAX = 10;
    uint256 internal constant ATTEMPTS_MAX = 11;
    uint256 internal constant ORDER_DEADLINE = 12;
    uint256 internal constant ACCEPT_WINDOW_S = 13;
    uint256 internal constant RUN_WINDOW_S = 14;
    uint256 internal constant REPORT_WINDOW_S = 15;

    function word(Order calldata order, uint256 index) internal pure returns (uint256 value) {
        assembly ("memory-safe") {
            value := calldataload(add(order, shl(5, index)))
        }
    }
}

/// @title Raw calldata access to an Offer's fields
library OfferWords {
    uint256 internal constant UNIT = 2;
    uint256 internal constant PRICE = 3;
    uint256 internal constant DURATION_MIN_S = 4;
    uint256 internal constant DURATION_MAX_S = 5;
    uint256 internal constant VOLUME_MAX = 6;
    uint256 internal constant CONCURRENT_MAX = 7;
    uint256 internal constant REGIONS = 8;
    uint256 internal constant GRADES = 9;
    uint256 internal constant EXPIRY = 11;

    function word(Offer calldata offer, uint256 index) internal pure returns (uint256 value) {
        assembly ("memory-safe") {
            value := calldataload(add(offer, shl(5, index)))
        }
    }
}

/// @title Raw calldata access to a Report's fields
library ReportWords {
    uint256 internal constant OBSERVED_AT = 2;
    uint256 internal constant VALID_UNTIL = 3;
    uint256 internal constant COUNT = 4;

    function word(Report calldata report, uint256 index) internal pure returns (uint256 value) {
        assembly ("memory-safe") {
            value := calldataload(add(report, shl(5, index)))
        }
    }
}
