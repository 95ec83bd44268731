/** The models that are listed on chain. */
@NullMarked
package network.assay.oracle.inference.catalog;

import org.jspecify.annotations.NullMarked;
