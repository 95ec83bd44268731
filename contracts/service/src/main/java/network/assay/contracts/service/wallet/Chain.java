package network.assay.contracts.service.wallet;

import java.net.URI;
import java.util.Optional;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DelegationCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;

/** An open connection to one network's contracts. */
public record Chain(RpcEndpoints rpc, Deployment deployment, Optional<URI> coordinator) {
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

  public long nowS() {
    return rpc.read("the head", RpcNode::head).timestampS();
  }

  /** Whether the token is the test dollar, which anyone can mint. */
  public boolean hasTestDollar() {
    return deployment.find("TestDollar").equals(Optional.of(deployment.token()));
  }
}
