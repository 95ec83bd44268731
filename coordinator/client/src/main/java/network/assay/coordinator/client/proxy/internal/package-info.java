/** What the proxy's APIs share. Not part of the SDK. */
@NullMarked
package network.assay.coordinator.client.proxy.internal;

import org.jspecify.annotations.NullMarked;
