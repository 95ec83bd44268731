/**
 * Detects oracles that do not verify, by ordering jobs whose correct verdict is known and checking
 * what each committee member signed. Running it needs a wallet but no oracle node.
 */
@NullMarked
package network.assay.oracle.node.canary;

import org.jspecify.annotations.NullMarked;
