/**
 * How oracles agree on an hour of telemetry. Every oracle polls its peers, so a lost message only
 * costs a round. Time, storage, the chain and the network are passed in.
 */
@NullMarked
package network.assay.oracle.report.telemetry;

import org.jspecify.annotations.NullMarked;
