/** What the verifier shares with the agent. It is no supported API. */
@NullMarked
package network.assay.oracle.verify.attest.internal;

import org.jspecify.annotations.NullMarked;
