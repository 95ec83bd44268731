/** The random sampling and the memory fill of GPU challenges (docs/PROTOCOL.md §17). */
@NullMarked
package network.assay.contracts.protocol.challenge;

import org.jspecify.annotations.NullMarked;
