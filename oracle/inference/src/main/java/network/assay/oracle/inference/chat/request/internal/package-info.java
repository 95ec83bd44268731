/** Translates other servers' request fields before a request is signed. */
@NullMarked
package network.assay.oracle.inference.chat.request.internal;

import org.jspecify.annotations.NullMarked;
