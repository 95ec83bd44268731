/** {@code assay serve}: services at HTTPS addresses. */
@NullMarked
package network.assay.coordinator.client.cli.serve;

import org.jspecify.annotations.NullMarked;
