/** The oracles' tests of uptime, bandwidth and storage: their messages, and the device's side. */
@NullMarked
package network.assay.contracts.service.measure;

import org.jspecify.annotations.NullMarked;
