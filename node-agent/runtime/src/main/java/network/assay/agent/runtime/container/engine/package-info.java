/**
 * The interface of a container engine, and the code that watches and ends any engine's container.
 */
@NullMarked
package network.assay.agent.runtime.container.engine;

import org.jspecify.annotations.NullMarked;
