/** Stand-ins for the engine, the renderer and the reference server. */
@NullMarked
package network.assay.testchain.bench.busy.standin;

import org.jspecify.annotations.NullMarked;
