/** {@code assay rewards}. */
@NullMarked
package network.assay.oracle.tools.rewards;

import org.jspecify.annotations.NullMarked;
