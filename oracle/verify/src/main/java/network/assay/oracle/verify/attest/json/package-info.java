/** Strict, size-limited parsing of untrusted JSON. */
@NullMarked
package network.assay.oracle.verify.attest.json;

import org.jspecify.annotations.NullMarked;
