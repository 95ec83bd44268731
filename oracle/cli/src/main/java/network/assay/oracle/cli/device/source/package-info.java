/** Where {@code assay device send} gets its readings. */
@NullMarked
package network.assay.oracle.cli.device.source;

import org.jspecify.annotations.NullMarked;
