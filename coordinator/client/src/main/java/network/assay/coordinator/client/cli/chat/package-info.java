/** {@code assay chat}: answers from a model at the command line. */
@NullMarked
package network.assay.coordinator.client.cli.chat;

import org.jspecify.annotations.NullMarked;
