package network.assay.agent.app.job;

import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Opening;

/** The sampled values and proofs for an oracle, and the device's signature over their hash. */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record SampleOpening(Signed<Opening> signed, byte[] content) {}
