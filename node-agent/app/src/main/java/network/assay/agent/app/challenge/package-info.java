/** Answers the oracles' GPU challenges. See docs/PROTOCOL.md, section 17. */
@NullMarked
package network.assay.agent.app.challenge;

import org.jspecify.annotations.NullMarked;
