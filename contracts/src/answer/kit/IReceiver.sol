// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

/// @title A receiver of reports, with the signature of Chainlink's IReceiver
interface IReceiver {
    /// @param metadata 64 bytes in Chainlink's layout: the question's id (32, the "workflow id"), "assay" (10, the
    /// "workflow name"), the asker (20, the "workflow owner") and two zero bytes
    /// @param report an ABI-encoded `Answer`
    function onReport(bytes calldata metadata, bytes calldata report) external;
}
