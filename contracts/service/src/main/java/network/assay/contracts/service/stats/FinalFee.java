package network.assay.contracts.service.stats;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;

/**
 * A market fee that no dispute can take back.
 *
 * @param fee in token base units
 * @param finalS the first second of chain time in which the fee could be routed; for a sum of
 *     inference fees, the start of its span
 */
public record FinalFee(Address provider, Address device, BigInteger fee, long finalS) {
  FinalFee plus(FinalFee other) {
    return new FinalFee(provider, device, fee.add(other.fee), finalS);
  }
}
