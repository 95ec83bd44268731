/**
 * Adapters that read a GPU's properties and telemetry through its vendor's library or command-line
 * tool.
 */
@NullMarked
package network.assay.agent.gpu;

import org.jspecify.annotations.NullMarked;
