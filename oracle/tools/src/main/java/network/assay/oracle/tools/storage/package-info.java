/** Sponsored files: the sponsor's commands, and the copies that a device keeps. */
@NullMarked
package network.assay.oracle.tools.storage;

import org.jspecify.annotations.NullMarked;
