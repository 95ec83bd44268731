/** Parts of the verifier that the agent and the proxy share. They are no supported API. */
@NullMarked
package network.assay.oracle.verify.attest.internal;

import org.jspecify.annotations.NullMarked;
