package network.assay.agent.app.trial;

import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.wire.ResponseOpening;

/** One signed answer, with all that an oracle needs to re-run it. */
public record TrialAnswer(
    String prompt, InferenceRules rules, InferenceResponse response, ResponseOpening opening) {}
