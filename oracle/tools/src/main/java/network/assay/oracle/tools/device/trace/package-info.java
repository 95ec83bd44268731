/** Reads recorded readings from CSV files and nvidia-smi logs, and scores them offline. */
@NullMarked
package network.assay.oracle.tools.device.trace;

import org.jspecify.annotations.NullMarked;
