/** Certifies a provider's windows, audits their samples, and votes on failed responses. */
@NullMarked
package network.assay.oracle.node.inference.audit;

import org.jspecify.annotations.NullMarked;
