// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.20;

import {AnswerReceiver} from "assay-answers/AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter} from "assay-answers/IAnswerRouter.sol";
import {Questions} from "assay-answers/Questions.sol";

/// @title Asks a model whether it rained. While it is paused, its callback reverts.
contract Weather is AnswerReceiver {
    address private immutable owner = msg.sender;
    bool public paused;
    bool public rained;
    AnswerStatus public lastStatus;

    constructor(IAnswerRouter router_) AnswerReceiver(router_) {}

    function check(bytes32 model, string calldata report) external returns (bytes32 id) {
        require(msg.sender == owner, "not the owner");
        return _askWithLead(Questions.yesOrNo(model, string.concat(report, "\n\nDid it rain?")), 250_000, 0);
    }

    function setPaused(bool paused_) external {
        require(msg.sender == owner, "not the owner");
        paused = paused_;
    }

    function _onAnswer(Answer memory answer) internal override {
        require(!paused, "paused");
        lastStatus = answer.status;
        if (answer.status == AnswerStatus.DECIDED) rained = answer.number == 1;
    }
}
