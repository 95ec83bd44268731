/** The public gRPC service through which agents upload evidence and clients query jobs. */
@NullMarked
package network.assay.oracle.node.ingress;

import org.jspecify.annotations.NullMarked;
