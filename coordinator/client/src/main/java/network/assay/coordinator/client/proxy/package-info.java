/**
 * What the proxy's APIs share. Each API is a package that translates to OpenAI's chat request.
 * These packages are not part of the SDK.
 */
@NullMarked
package network.assay.coordinator.client.proxy;

import org.jspecify.annotations.NullMarked;
