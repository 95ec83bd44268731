/**
 * Cached input: what counts as cached, its proof, and which earlier response a request continues.
 */
@NullMarked
package network.assay.oracle.inference.conversation.internal;

import org.jspecify.annotations.NullMarked;
