package network.assay.oracle.verify;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Markets;

/**
 * The EIP-712 domains of one deployment.
 *
 * @param market the JobMarket's domain, in which devices and consumers sign
 * @param committee the OracleCommittee's domain, in which oracles sign
 * @param markets each market's domain, for the Orders, Offers and Accepts of its jobs
 */
public record Domains(Eip712Domain market, Eip712Domain committee, Markets markets) {

  /** Creates the domains of a deployment that has only fixed-price jobs. */
  public Domains(Eip712Domain market, Eip712Domain committee) {
    this(market, committee, Markets.onlyFixed(market));
  }

  public static Domains of(Markets markets, Eip712Domain committee) {
    return new Domains(markets.fixed(), committee, markets);
  }

  public static Domains of(long chainId, Address jobMarket, Address oracleCommittee) {
    return new Domains(
        Eip712Domain.assay(chainId, jobMarket), Eip712Domain.assay(chainId, oracleCommittee));
  }
}
