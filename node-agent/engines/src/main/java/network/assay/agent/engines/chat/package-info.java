/** What the chat engines share, and their qualification. */
@NullMarked
package network.assay.agent.engines.chat;

import org.jspecify.annotations.NullMarked;
