/** Names and manifests of container images, and the OCI distribution protocol without its I/O. */
@NullMarked
package network.assay.contracts.protocol.image;

import org.jspecify.annotations.NullMarked;
