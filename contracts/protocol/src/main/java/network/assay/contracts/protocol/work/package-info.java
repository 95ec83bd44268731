/** The byte formats of the built-in workloads' inputs and outputs. */
@NullMarked
package network.assay.contracts.protocol.work;

import org.jspecify.annotations.NullMarked;
