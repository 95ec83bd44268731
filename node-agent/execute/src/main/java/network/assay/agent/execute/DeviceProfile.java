package network.assay.agent.execute;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Markets;

/**
 * The agent's identity and its signing domains.
 *
 * @param device the key that signs offers and work
 * @param provider the account that holds the stake and is paid
 * @param market the EIP-712 domain of the JobMarket, for the device's signatures
 * @param committee the EIP-712 domain of the OracleCommittee, for the oracles' signatures
 * @param markets each market's domain for orders, offers and Accepts
 */
public record DeviceProfile(
    Address device,
    Address provider,
    Eip712Domain market,
    Eip712Domain committee,
    Markets markets) {

  public DeviceProfile(
      Address device, Address provider, Eip712Domain market, Eip712Domain committee) {
    this(device, provider, market, committee, Markets.onlyFixed(market));
  }

  public static DeviceProfile in(
      Markets markets, Eip712Domain committee, Address device, Address provider) {
    return new DeviceProfile(device, provider, markets.fixed(), committee, markets);
  }
}
