package network.assay.coordinator.match;

import network.assay.contracts.protocol.Address;

/**
 * A temporary reservation of a node's capacity for a price quote.
 *
 * @param id a sequence number that the offer book assigns
 * @param device the node's device, whose offers may change during the hold
 * @param holder identifies the client that requested the quote; each client has a limited number of
 *     holds
 * @param places the number of reserved GPUs, or of job slots on a node that shares its GPU
 * @param untilMs the expiry time, by the coordinator's clock
 */
public record Hold(long id, Address device, String holder, int places, long untilMs) {}
