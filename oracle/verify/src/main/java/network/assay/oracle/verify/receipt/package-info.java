/**
 * Verifies receipts offline without trusting their source. A named check binds every byte of the
 * authenticated part. Also checks a sealed result after its key is revealed.
 */
@NullMarked
package network.assay.oracle.verify.receipt;

import org.jspecify.annotations.NullMarked;
