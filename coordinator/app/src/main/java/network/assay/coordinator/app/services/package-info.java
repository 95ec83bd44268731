/** Serves rentals at HTTPS addresses through Caddy; see docs/design/protocol/services.md. */
@NullMarked
package network.assay.coordinator.app.services;

import org.jspecify.annotations.NullMarked;
