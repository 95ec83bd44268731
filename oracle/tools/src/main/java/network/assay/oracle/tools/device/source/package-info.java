/** Where {@code assay device send} gets its readings. */
@NullMarked
package network.assay.oracle.tools.device.source;

import org.jspecify.annotations.NullMarked;
