/** Reads weights in the safetensors format. */
@NullMarked
package network.assay.oracle.models.safetensors;

import org.jspecify.annotations.NullMarked;
