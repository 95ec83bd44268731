/** Jobs of programs: containers whose work splits into units that oracles re-run. */
@NullMarked
package network.assay.contracts.protocol.program;

import org.jspecify.annotations.NullMarked;
