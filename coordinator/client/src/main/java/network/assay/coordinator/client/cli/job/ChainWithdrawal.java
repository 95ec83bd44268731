package network.assay.coordinator.client.cli.job;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WithdrawalClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OrderFollower;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;

/** Withdraws a consumer's credit. If the wallet has no ETH for gas, the coordinator relays it. */
final class ChainWithdrawal {
  /** The most polls of the chain while waiting for a transaction, at four polls a second. */
  private static final int POLLS_MAX = 120;

  private final List<URI> rpcUrls;
  private final Deployment deployment;
  private final Address owner;
  private final OwnTransaction wallet;
  private final Optional<WithdrawalClient> relay;

  ChainWithdrawal(ClientOptions options, List<URI> rpcUrls) {
    this.rpcUrls = rpcUrls;
    this.deployment = options.addressBook();
    this.owner = options.signer().address();
    this.relay =
        options
            .namedCoordinator()
            .map(url -> new WithdrawalClient(url, deployment, options.signer()));
    this.wallet =
        new OwnTransaction(
            rpcUrls, deployment, options.wallet(), options.journal(), "NOT_WITHDRAWN");
  }

  /**
   * An account's funds in the contracts, in token base units.
   *
   * @param ripe the amount that has matured, and can be claimed as credit now
   * @param waits the amount that is locked until its challenge windows end
   * @param transactions the account's nonce
   */
  private record Held(
      BigInteger credit, BigInteger ripe, BigInteger waits, long transactions, boolean hasGas) {}

  /**
   * The amount withdrawn and the amount still pending, in token base units.
   *
   * @param transaction the transaction's hash; empty if there was nothing to withdraw
   */
  record Withdrawn(BigInteger amount, BigInteger waits, Optional<String> transaction) {}

  /**
   * Withdraws all credit and waits until the withdrawal is mined. A retry never withdraws twice.
   *
   * @throws ConsumerException NOT_WITHDRAWN with the contract's reason, or NO_GAS
   */
  Withdrawn run(Address to) {
    Held held = poll();
    if (held.hasGas() || relay.isEmpty()) {
      return withOwnGas(held, to);
    }
    held = claimedByOthers().orElse(held);
    try {
      return held.credit().signum() == 0 ? withOwnGas(held, to) : relayed(relay.get(), held, to);
    } catch (ConfigProblem refusal) {
      return withOwnGasAfter(refusal, to);
    }
  }

  private Withdrawn relayed(WithdrawalClient coordinator, Held held, Address to) {
    String hash = coordinator.withdraw(to, held.credit());
    for (int i = 0; i < POLLS_MAX; i++) {
      if (!poll().credit().equals(held.credit())) {
        return new Withdrawn(held.credit(), held.waits().add(held.ripe()), Optional.of(hash));
      }
      OrderFollower.pause();
    }
    throw new ConsumerException(
        "NOT_WITHDRAWN",
        "The chain does not show the coordinator's withdrawal yet. Run the command again.");
  }

  /**
   * Withdraws with the wallet's own gas after the coordinator refused to relay the withdrawal. A
   * small ETH balance may still be enough.
   */
  private Withdrawn withOwnGasAfter(ConfigProblem refusal, Address to) {
    try {
      return withOwnGas(poll(), to);
    } catch (ConsumerException e) {
      throw new ConsumerException(e.reason(), refusal.getMessage() + " " + e.getMessage(), e);
    }
  }

  private Withdrawn withOwnGas(Held held, Address to) {
    if (held.ripe().signum() > 0) {
      held = claimed(held.transactions());
    }
    BigInteger amount = held.credit();
    if (amount.signum() == 0) {
      return new Withdrawn(amount, held.waits(), Optional.empty());
    }
    // The id stays the same until the account's nonce changes, so a retry does not pay twice.
    String id = "withdraw/%d/%s/%s".formatted(held.transactions(), amount, to);
    String hash = wallet.send(contracts -> contracts.money().withdraw(id, to, amount));
    return new Withdrawn(amount, held.waits(), Optional.of(hash));
  }

  private Held claimed(long transactions) {
    try {
      var _ =
          wallet.send(contracts -> contracts.settlement().claim("claim/" + transactions, owner));
      return poll();
    } catch (ConsumerException e) {
      if (e.reason().equals("NO_GAS")) {
        throw e;
      }
      return claimedByOthers().orElseThrow(() -> e);
    }
  }

  /**
   * Waits until no funds are left to claim, and returns the balances, or empty on timeout.
   * Coordinators claim automatically, and their pending claim makes this client's claim fail.
   */
  private Optional<Held> claimedByOthers() {
    for (int i = 0; i < POLLS_MAX; i++) {
      Held held = poll();
      if (held.ripe().signum() == 0) {
        return Optional.of(held);
      }
      OrderFollower.pause();
    }
    return Optional.empty();
  }

  private Held poll() {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()))) {
      // Read the nonce first, so that a withdrawal mined between the two reads is not resent.
      long transactions = rpc.read("the wallet's nonce", node -> node.nonceLatest(owner.hex()));
      AssayContracts contracts = new AssayContracts(rpc, deployment);
      return new Held(
          contracts.money().credit(owner),
          contracts.settlement().claimable(owner).amount(),
          contracts.settlement().pending(owner).amount(),
          transactions,
          new Chain(rpc, deployment, Optional.empty()).hasGas(owner));
    }
  }
}
