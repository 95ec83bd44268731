/** Has the committee audit a provider's own answers, which it never claims. */
@NullMarked
package network.assay.agent.app.trial;

import org.jspecify.annotations.NullMarked;
