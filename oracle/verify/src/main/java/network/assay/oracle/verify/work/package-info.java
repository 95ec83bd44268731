/** Compares opened samples with a re-run, which is done behind the ModelRunner interface. */
@NullMarked
package network.assay.oracle.verify.work;

import org.jspecify.annotations.NullMarked;
