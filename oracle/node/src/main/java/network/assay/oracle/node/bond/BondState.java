package network.assay.oracle.node.bond;

import java.math.BigInteger;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.protocol.Address;

/**
 * The on-chain state of an oracle key's stake and of its operator's funds, in token base units.
 *
 * @param operator the account that runs the command; {@code bond.operator()} may differ
 * @param key the oracle's address
 * @param tokens the operator's token balance
 * @param allowance the operator's token allowance for the vault
 * @param credit the operator's credit in the vault
 * @param nowS chain time of the newest block
 */
public record BondState(
    Address operator,
    Address key,
    OracleStakeCalls.Bond bond,
    OracleParams params,
    BigInteger tokens,
    BigInteger allowance,
    BigInteger credit,
    boolean seated,
    long nowS) {
  public boolean isRegistered() {
    return !bond.operator().equals(Address.ZERO);
  }
}
