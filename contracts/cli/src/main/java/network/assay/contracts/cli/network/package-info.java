/** Sets up a network that one team runs, and hands its seats to others. */
@NullMarked
package network.assay.contracts.cli.network;

import org.jspecify.annotations.NullMarked;
