package network.assay.agent.evidence;

import network.assay.contracts.protocol.TelemetrySample;

/** Takes one telemetry sample of the machine. */
@FunctionalInterface
public interface Sampler {
  TelemetrySample sample();
}
