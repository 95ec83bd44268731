/** Verifies the data that a provider reveals for each oracle's random sample. */
@NullMarked
package network.assay.oracle.verify.drawn;

import org.jspecify.annotations.NullMarked;
