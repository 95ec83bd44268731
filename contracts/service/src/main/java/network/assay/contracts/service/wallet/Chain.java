package network.assay.contracts.service.wallet;

import java.math.BigInteger;
import java.net.URI;
import java.util.Optional;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DelegationCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.Fees;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.protocol.Address;

/** An open connection to one network's contracts. */
public record Chain(RpcEndpoints rpc, Deployment deployment, Optional<URI> coordinator) {
  private static final long WITHDRAWAL_GAS = 200_000;

  public AssayContracts contracts() {
    return new AssayContracts(rpc, deployment);
  }

  public MoneyCalls money() {
    return contracts().money();
  }

  public DelegationCalls delegations() {
    return new DelegationCalls(rpc, deployment);
  }

  public AccountBalance balance(Address account) {
    return AccountBalance.read(rpc, deployment, account);
  }

  /** The wei that a sender must hold for so much gas. A transaction usually costs about half. */
  public BigInteger feeMaxWei(long gas) {
    BigInteger baseFee = rpc.read("the base fee", RpcNode::head).baseFeePerGas();
    Fees fees = Fees.first(baseFee, Tips.of(rpc), SenderConfig.standard().maxFeePerGasCap());
    return fees.max().multiply(BigInteger.valueOf(gas));
  }

  /** Whether the account can pay for a withdrawal or a refund itself. */
  public boolean hasGas(Address account) {
    return rpc.compareBalance(account.hex()).compareTo(feeMaxWei(WITHDRAWAL_GAS)) >= 0;
  }

  public long nowS() {
    return rpc.read("the head", RpcNode::head).timestampS();
  }

  /** Whether the token is the test dollar that anyone can mint. */
  public boolean hasFreeDollar() {
    return deployment.hasTestToken() && !Invitations.exist(deployment);
  }
}
