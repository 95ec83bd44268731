/** {@code assay rewards}. */
@NullMarked
package network.assay.oracle.cli.rewards;

import org.jspecify.annotations.NullMarked;
