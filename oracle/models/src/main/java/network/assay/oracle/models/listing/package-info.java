/**
 * Lists a checkpoint: describes it with the renderer, and calibrates its bands with real engines.
 */
@NullMarked
package network.assay.oracle.models.listing;

import org.jspecify.annotations.NullMarked;
