/** Compares samples of a provider's work with an oracle's re-run by a ModelRunner. */
@NullMarked
package network.assay.oracle.verify.work;

import org.jspecify.annotations.NullMarked;
