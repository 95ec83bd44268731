package network.assay.coordinator.app.services;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/**
 * A rental that asks to be served.
 *
 * @param wallet has signed its order, and so its terms
 */
public record ServiceRental(long jobId, Bytes32 orderHash, Address wallet, ServiceTerms terms) {}
