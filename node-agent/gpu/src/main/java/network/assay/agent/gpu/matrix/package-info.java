/**
 * Matrix work and memory fills (docs/PROTOCOL.md §9 and §17). The Java, OpenCL and CUDA
 * implementations of {@link network.assay.agent.gpu.matrix.MatrixEngine} all give bit-identical
 * results.
 */
@NullMarked
package network.assay.agent.gpu.matrix;

import org.jspecify.annotations.NullMarked;
