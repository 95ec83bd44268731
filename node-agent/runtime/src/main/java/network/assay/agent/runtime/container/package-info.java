/**
 * Runs consumers' containers in a sandbox. Start with {@code ContainerRuns}, which takes a run from
 * its inputs to its outcome. It calls an {@code engine.Engine}, which the packages {@code podman},
 * {@code docker}, {@code bubblewrap} and {@code kubernetes} implement.
 */
@NullMarked
package network.assay.agent.runtime.container;

import org.jspecify.annotations.NullMarked;
