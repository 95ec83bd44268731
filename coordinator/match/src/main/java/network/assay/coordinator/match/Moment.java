package network.assay.coordinator.match;

/**
 * The current time on two clocks. The matching engine reads no clock itself.
 *
 * @param chainS the chain's time in Unix seconds, by which offers expire
 * @param ms the coordinator's time in milliseconds, by which holds expire, so that they also expire
 *     while the chain is halted
 */
public record Moment(long chainS, long ms) {}
