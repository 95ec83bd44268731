/** Canary jobs, whose correct verdict is known and which expose oracles that do not verify. */
@NullMarked
package network.assay.oracle.verify.canary;

import org.jspecify.annotations.NullMarked;
