package network.assay.testchain.bench.telemetry.recompute;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.devnet.TestChain;

/** The real contracts on an Anvil whose clock moves only on request, and a committee's keys. */
final class ScriptedChain implements AutoCloseable {
  static final String ID = "recompute";
  static final Committee COMMITTEE = Keys.committee(1, 4);

  /** Two settlement buckets, so that the fees of its first half are final in the same week. */
  static final long WEEK_S = 8 * 3_600;

  private static final BigInteger FUNDS = BigInteger.valueOf(5_000_000_000L);

  private final TestChain anvil;
  private final RpcEndpoints rpc;
  private final HttpClient http = HttpClient.newHttpClient();
  private final GasChain node;
  private final AssayContracts contracts;
  private long nowS;

  ScriptedChain(Path folder) {
    anvil = TestChain.startUnsaved(folder, Keys.RELAYER.address());
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(anvil.rpc()), TestChain.CHAIN_ID));
    node = new GasChain(anvil.rpc(), http);
    try {
      contracts = GasChain.deploy(rpc, Keys.RELAYER, folder, plan());
      passTo((node.now() / WEEK_S + 2) * WEEK_S);
      node.ask("anvil_setBlockTimestampInterval", 0);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static DeploymentPlan plan() {
    Address owner = Keys.RELAYER.address();
    DeploymentPlan plan =
        new DeploymentPlan(
            Optional.empty(),
            owner,
            owner,
            owner,
            COMMITTEE.keys(),
            COMMITTEE.pins(),
            21 * 86_400,
            MarketParams.testnet());
    return plan.withFunds(plan.funds().withRewardTimes(WEEK_S, 3_600));
  }

  AssayContracts contracts() {
    return contracts;
  }

  URI url() {
    return anvil.rpc();
  }

  long nowS() {
    return nowS;
  }

  void passTo(long timeS) {
    if (timeS > nowS) {
      node.ask("evm_setNextBlockTimestamp", timeS);
      node.ask("evm_mine");
      nowS = timeS;
    }
  }

  /** Runs the action, and then takes its blocks off the chain. */
  void reorganiseAway(Runnable action) {
    long beforeS = nowS;
    String snapshot = node.ask("evm_snapshot").asString();
    action.run();
    node.ask("evm_revert", snapshot);
    nowS = beforeS;
  }

  void send(PrivateKey from, TxIntent intent) {
    var _ = node.send(from.address(), intent);
  }

  /** Gives an account vault credit. */
  void credit(PrivateKey account) {
    send(account, contracts.money().faucet(ID, account.address(), FUNDS));
    send(account, contracts.money().approve(ID, contracts.deployment().vault(), FUNDS));
    send(account, contracts.money().deposit(ID, FUNDS));
  }

  /** Registers a device, with a staked provider of its own. */
  Rig register(String name, String deviceClass) {
    Rig rig = new Rig(Keys.of(name + " owner"), Keys.of(name), Keccak.hashUtf8(deviceClass));
    credit(rig.owner());
    send(rig.owner(), contracts.money().addStake(ID, FUNDS));
    var registration =
        new DeviceRegistration(
            rig.owner().address(), rig.address(), rig.deviceClass(), rig.deviceClass(), nowS + 600);
    Signature signature = registration.sign(contracts.deployment().devicesDomain(), rig.device());
    send(rig.owner(), contracts.devices().register(ID, registration, signature));
    return rig;
  }

  /** A device and its provider. */
  record Rig(PrivateKey owner, PrivateKey device, Bytes32 deviceClass) {
    Address address() {
      return device.address();
    }
  }

  static QuorumSignatures quorum(Bytes32 digest) {
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < COMMITTEE.quorum(); i++) {
      signatures.put(i, Keys.oracle(i).sign(digest));
    }
    return QuorumSignatures.pack(COMMITTEE, signatures);
  }

  @Override
  public void close() {
    http.close();
    rpc.close();
    anvil.close();
  }
}
