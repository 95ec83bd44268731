/** Turns JSON schemas into grammars whose cost for an engine is bounded. */
@NullMarked
package network.assay.oracle.inference.chat.grammar;

import org.jspecify.annotations.NullMarked;
