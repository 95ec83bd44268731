/** Reads a text to embed, and writes its vectors. */
@NullMarked
package network.assay.coordinator.client.text;

import org.jspecify.annotations.NullMarked;
