// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Decodes the big-endian IEEE 754 single-precision values in results
library Float32 {
    /// @notice The value is infinite, NaN or too large.
    error NotFinite(uint32 bits);

    /// @dev The number of fractional bits: 2^ONE_BITS represents 1.
    uint256 internal constant ONE_BITS = 40;
    /// @dev Only magnitudes below 2^7 are supported, which covers embedding components and scores.
    uint256 private constant EXPONENT_MAX = 127 + 6;

    /// @notice Returns the value times 2^40, truncated towards zero. It is exact for magnitudes of at least 2^-17, and
    /// the error never exceeds 2^-40.
    function toFixed(uint32 bits) internal pure returns (int256 value) {
        unchecked {
            uint256 exponent = (bits >> 23) & 0xff;
            uint256 mantissa = bits & 0x7fffff;
            if (exponent > EXPONENT_MAX) revert NotFinite(bits);
            if (exponent == 0) exponent = 1; // subnormal
            else mantissa |= 0x800000;
            // mantissa · 2^(exponent − 150) · 2^40
            uint256 magnitude =
                exponent >= 110 ? mantissa << (exponent - 110) : 110 - exponent > 24 ? 0 : mantissa >> (110 - exponent);
            value = bits >> 31 == 0 ? int256(magnitude) : -int256(magnitude);
        }
    }
}
