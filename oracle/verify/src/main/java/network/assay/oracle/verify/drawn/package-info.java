/** Verifies openings that each answer one oracle's draw. */
@NullMarked
package network.assay.oracle.verify.drawn;

import org.jspecify.annotations.NullMarked;
