/** Downloads from the Hugging Face hub into the cache that its own clients use. */
@NullMarked
package network.assay.oracle.models.hub;

import org.jspecify.annotations.NullMarked;
