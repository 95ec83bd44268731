/** The end of a service's relay that carries visitors' connections to a served port. */
@NullMarked
package network.assay.contracts.service.relay;

import org.jspecify.annotations.NullMarked;
