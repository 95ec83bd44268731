/** Import, tokenisation and exact checks of chat models. */
@NullMarked
package network.assay.oracle.models.chat;

import org.jspecify.annotations.NullMarked;
