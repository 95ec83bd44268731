/**
 * Verifies GPU challenges, which test whether a device has a GPU of the claimed class and memory.
 * See docs/PROTOCOL.md, 17.
 */
@NullMarked
package network.assay.oracle.verify.challenge;

import org.jspecify.annotations.NullMarked;
