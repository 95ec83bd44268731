/** Resolves the tag of a container image to the digest that an order signs. */
@NullMarked
package network.assay.contracts.service.image;

import org.jspecify.annotations.NullMarked;
