package network.assay.oracle.node.chain;

import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Markets;

/**
 * The contracts whose EIP-712 domains this node uses to sign and verify messages.
 *
 * @param markets the market contracts, in whose domains the terms of jobs are signed
 */
public record Domains(
    long chainId, Address market, Address settlement, Address committee, Markets markets) {

  public Domains(long chainId, Address market, Address settlement, Address committee) {
    this(
        chainId,
        market,
        settlement,
        committee,
        Markets.onlyFixed(Eip712Domain.assay(chainId, market)));
  }

  public static Domains of(Deployment deployment) {
    return new Domains(
        deployment.chainId(),
        deployment.market(),
        deployment.settlement(),
        deployment.committee(),
        deployment.markets());
  }

  /** The domain of the messages that devices sign. */
  public Eip712Domain ofMarket() {
    return Eip712Domain.assay(chainId, market);
  }

  public network.assay.oracle.verify.Domains forVerifier() {
    return network.assay.oracle.verify.Domains.of(markets, ofCommittee());
  }

  /** The domain in which reports are signed. */
  public Eip712Domain ofSettlement() {
    return Eip712Domain.assay(chainId, settlement);
  }

  /** The domain of the messages that oracles sign for each other and for devices. */
  public Eip712Domain ofCommittee() {
    return Eip712Domain.assay(chainId, committee);
  }
}
