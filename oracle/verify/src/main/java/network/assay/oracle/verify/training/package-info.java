/**
 * Bit-exact training of small networks. Every machine computes the same checkpoints, so a mismatch
 * in a re-run segment proves forgery. This relies on Java's strict floating point (since 17), a
 * fixed order of summation, and StrictMath.
 */
@NullMarked
package network.assay.oracle.verify.training;

import org.jspecify.annotations.NullMarked;
