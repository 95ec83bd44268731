// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title What an honest certifier of an unattested window decides, with four oracles
/// @dev Restates Java's AuditSampling. OracleRulesTest compares both on vectors/oracle-rules.txt.
library OracleRules {
    struct Case {
        bytes32 seed;
        uint256 position;
        bytes32 certificateHash;
        bytes32 request;
        uint256 amount;
        bool requested;
        uint256 cover;
        uint256 penaltyMin;
    }

    /// @return kind of the failure if the response is wrong; 0 if this certifier does not audit it
    /// @return small whether its penalty is so small that an oracle may leave it unsent
    function judge(Case memory c) internal pure returns (uint8 kind, bool small) {
        uint256 penalty = (c.amount + 1) / 2;
        if ((_random("assay/inference/sample/v1", c) >> 192) % 1e6 < _ratePpm(c)) {
            uint256 forfeit = 100 * c.amount < c.cover ? 100 * c.amount : c.cover;
            if (forfeit > c.amount + penalty) penalty = forfeit - c.amount;
            kind = 1;
        } else if (c.requested && (uint8(c.request[0]) + c.position) % 3 < 2) {
            kind = 2;
        }
        if (kind == 0 || penalty >= c.penaltyMin) return (kind, false);
        uint256 forgiven = penalty + (c.requested ? 3 : 1) * c.amount;
        return _random("assay/inference/round-up/v1", c) % c.penaltyMin < forgiven ? (6, false) : (kind, true);
    }

    function _ratePpm(Case memory c) private pure returns (uint256) {
        if (c.cover >= 100 * c.amount) return 10_000;
        if (2 * c.cover <= 3 * c.amount) return 1e6;
        uint256 raised = 3e6 * c.amount / (2 * (2 * c.cover - 3 * c.amount)) + 1;
        return raised > 10_000 ? raised : 10_000;
    }

    function _random(string memory purpose, Case memory c) private pure returns (uint256) {
        return uint256(keccak256(abi.encodePacked(purpose, c.seed, c.certificateHash, c.request)));
    }
}
