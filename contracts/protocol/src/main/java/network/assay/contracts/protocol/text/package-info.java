/** Decodes the text files that users supply. Data on the wire is never read this way. */
@NullMarked
package network.assay.contracts.protocol.text;

import org.jspecify.annotations.NullMarked;
