/** {@code assay ask}: asks a model a question, on chain or in a dry run. */
@NullMarked
package network.assay.coordinator.client.cli.ask;

import org.jspecify.annotations.NullMarked;
