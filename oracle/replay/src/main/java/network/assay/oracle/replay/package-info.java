/**
 * The registered models, their tokenizers and a deterministic runner on ONNX Runtime.
 *
 * <p>Agents use this package to do the work, and oracles to re-run sampled passages. Both must run
 * the same code, so that their results differ only because of the hardware, within the tolerance of
 * the declared precision.
 */
@NullMarked
package network.assay.oracle.replay;

import org.jspecify.annotations.NullMarked;
