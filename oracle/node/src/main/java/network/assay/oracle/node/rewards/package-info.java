/** Signs and publishes the weekly reward roots. */
@NullMarked
package network.assay.oracle.node.rewards;

import org.jspecify.annotations.NullMarked;
