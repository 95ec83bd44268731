/** Chat transcripts, sampling rules and OpenAI responses. */
@NullMarked
package network.assay.oracle.inference.chat;

import org.jspecify.annotations.NullMarked;
