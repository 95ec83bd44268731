/** Collects the signatures that release a provider's pay after its audits. */
@NullMarked
package network.assay.oracle.node.inference.clearance;

import org.jspecify.annotations.NullMarked;
