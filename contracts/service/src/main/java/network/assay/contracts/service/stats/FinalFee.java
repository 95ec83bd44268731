package network.assay.contracts.service.stats;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;

/**
 * A market fee that no dispute can take back.
 *
 * @param fee in token base units
 * @param finalS the first second of chain time in which the fee could be routed
 */
public record FinalFee(Address provider, Address device, BigInteger fee, long finalS) {}
