/** {@code assay attest}: reads evidence and collateral from users' files, and verifies them. */
@NullMarked
package network.assay.oracle.tools.attest;

import org.jspecify.annotations.NullMarked;
