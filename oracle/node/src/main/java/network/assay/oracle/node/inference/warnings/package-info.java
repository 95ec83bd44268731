/** Decides what a provider's less precise answers cost it. */
@NullMarked
package network.assay.oracle.node.inference.warnings;

import org.jspecify.annotations.NullMarked;
