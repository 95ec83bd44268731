/**
 * Simulated Intel TDX quotes for development networks and tests. They are signed under the
 * simulator's own root, which no production verifier trusts, and prove nothing about a machine.
 */
@NullMarked
package network.assay.agent.evidence.tee.simulator;

import org.jspecify.annotations.NullMarked;
