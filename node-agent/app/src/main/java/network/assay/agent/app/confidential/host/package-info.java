/** Checks the host of a confidential VM against the one for which the release is measured. */
@NullMarked
package network.assay.agent.app.confidential.host;

import org.jspecify.annotations.NullMarked;
