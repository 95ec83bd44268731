/**
 * Verifies receipts offline without trusting their source. Every byte of a receipt's authenticated
 * part is covered by a check. This package also checks an encrypted result after the consumer has
 * revealed its key.
 */
@NullMarked
package network.assay.oracle.verify.receipt;

import org.jspecify.annotations.NullMarked;
