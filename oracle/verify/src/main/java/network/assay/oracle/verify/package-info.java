/**
 * Computes findings and verdicts from evidence, trust anchors and a time. The code is pure: it
 * reads no clock, network, file or random source. A whole committee can therefore run in one
 * deterministic simulation, and anyone can reproduce a verdict.
 */
@NullMarked
package network.assay.oracle.verify;

import org.jspecify.annotations.NullMarked;
