/** Writes the files with which Docker Compose runs roles, TLS and monitoring on one machine. */
@NullMarked
package network.assay.contracts.service.compose;

import org.jspecify.annotations.NullMarked;
