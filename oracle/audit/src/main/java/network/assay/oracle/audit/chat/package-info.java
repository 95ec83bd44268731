/** The numerical checks of a chat audit. They do no I/O. */
@NullMarked
package network.assay.oracle.audit.chat;

import org.jspecify.annotations.NullMarked;
