/** The rules by which client, coordinator and agent refuse a job before it is paid for. */
@NullMarked
package network.assay.contracts.protocol.admission;

import org.jspecify.annotations.NullMarked;
