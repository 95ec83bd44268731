/**
 * Verifies work that oracles cannot re-run by comparing the results of independent providers. It
 * covers their selection, the commit phase that prevents copying, the agreement needed for a
 * verdict, and the rate of tests with known results. See L. Sarmenta, "Sabotage-tolerance
 * mechanisms for volunteer computing systems" (2002).
 */
@NullMarked
package network.assay.oracle.verify.replica;

import org.jspecify.annotations.NullMarked;
