/** The indexer example in docs/examples/indexer, against the explorer. */
@NullMarked
package network.assay.testchain.acceptance.indexer;

import org.jspecify.annotations.NullMarked;
