/** Bounds-checked reading of untrusted binary data in either byte order. */
@NullMarked
package network.assay.oracle.verify.attest.wire;

import org.jspecify.annotations.NullMarked;
