/** Runs the commands of the guides as their readers would. */
@NullMarked
package network.assay.testchain.acceptance.guides;

import org.jspecify.annotations.NullMarked;
