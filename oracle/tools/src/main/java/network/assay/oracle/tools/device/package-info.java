/** {@code assay device}: registers a device, sends its readings and explains its scores. */
@NullMarked
package network.assay.oracle.tools.device;

import org.jspecify.annotations.NullMarked;
