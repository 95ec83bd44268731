/**
 * Chooses a device for each request, and queues requests while all are full. Proxy and coordinator
 * share it.
 */
@NullMarked
package network.assay.oracle.inference.routing;

import org.jspecify.annotations.NullMarked;
