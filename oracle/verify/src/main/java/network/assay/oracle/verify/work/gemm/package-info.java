/**
 * Checks matrix products without a GPU. The sampled rows of a provider's C = A·B are tested against
 * the oracle's secret vector (R. Freivalds, "Probabilistic machines can use less running time",
 * 1977).
 */
@NullMarked
package network.assay.oracle.verify.work.gemm;

import org.jspecify.annotations.NullMarked;
