/** The model files on this machine. */
@NullMarked
package network.assay.oracle.models.store;

import org.jspecify.annotations.NullMarked;
