/** Measures the uptime, bandwidth and stored files of the devices that connect to this oracle. */
@NullMarked
package network.assay.oracle.node.measure;

import org.jspecify.annotations.NullMarked;
