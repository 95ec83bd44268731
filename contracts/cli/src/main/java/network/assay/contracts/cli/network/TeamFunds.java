package network.assay.contracts.cli.network;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.cli.wallet.Faucet;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.Operation;

/** Tops accounts up from the team's key. A repeat adds only what they have spent. */
record TeamFunds(TeamFolder folder, RpcEndpoints rpc, TxSigner team, Consumer<String> progress) {
  /** An account's default gas, in new storage slots: about 22 million gas under Osaka rules. */
  private static final long SLOTS = 1_000;

  private static final long STAKING_SLOTS = 200;

  /** Gas can be nearly free today, and cost more tomorrow. This is 0.002 ETH. */
  private static final BigInteger WEI_MIN = BigInteger.valueOf(2_000_000_000_000_000L);

  /** The ETH of one account. */
  BigInteger weiEach(Optional<String> given) {
    return given.map(Amounts::parseEth).orElseGet(() -> roundedUp(cost(SLOTS).max(WEI_MIN)));
  }

  /** With less ETH, the operator's wallet would wait for gas after the deployment. */
  void requireEnoughToStake(BigInteger weiEach) {
    BigInteger needed = roundedUp(cost(STAKING_SLOTS));
    if (weiEach.compareTo(needed) < 0) {
      throw new ConfigProblem(
          "--eth must be at least %s, which pays for staking.".formatted(Amounts.eth(needed)));
    }
  }

  void requireEth(BigInteger wei) {
    BigInteger balance = rpc.compareBalance(team.address().hex());
    if (balance.compareTo(wei) < 0) {
      throw new ConfigProblem(
          "This needs about %s, and %s has %s. Send it ETH, or lower --eth."
              .formatted(Amounts.eth(wei), team.address(), Amounts.eth(balance)));
    }
  }

  private BigInteger cost(long slots) {
    BigInteger price = rpc.read("the base fee", RpcNode::head).baseFeePerGas().add(Tips.of(rpc));
    long gas = slots * new GasEstimator(rpc, team.address()).slotGas();
    return price.multiply(BigInteger.valueOf(gas));
  }

  private static BigInteger roundedUp(BigInteger wei) {
    return new BigDecimal(wei).round(new MathContext(2, RoundingMode.UP)).toBigInteger();
  }

  Chain chain() {
    return new Chain(rpc, DeploymentFile.read(folder.book()), Optional.empty());
  }

  /** The minter may have named a successor. */
  boolean canMint() {
    Chain chain = chain();
    return chain.hasFreeDollar() || new Invitations(chain).minter().equals(team.address());
  }

  void topUp(List<Address> accounts, BigInteger dollars, BigInteger wei) {
    Path state = folder.root().resolve(".assay/wallet");
    Operation.run(
        chain(),
        team,
        state,
        "fund " + accounts,
        progress,
        operation -> new Faucet(operation).topUp(accounts, dollars, wei));
  }
}
