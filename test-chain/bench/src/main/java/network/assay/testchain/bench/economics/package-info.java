/** What each role of the inference market earns and spends, from measured gas and stated prices. */
@NullMarked
package network.assay.testchain.bench.economics;

import org.jspecify.annotations.NullMarked;
