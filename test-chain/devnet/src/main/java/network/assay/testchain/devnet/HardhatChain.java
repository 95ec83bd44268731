package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.deploy.DeploymentSteps;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.support.AtomicWriter;

/** Hardhat's node under Amsterdam rules. It saves nothing. */
public final class HardhatChain implements TestChain {
  /** What Sepolia schedules for Amsterdam. */
  public static final long BLOCK_GAS = 200_000_000;

  /**
   * It estimates gas and accepts failing transactions as geth does, unlike Hardhat's defaults. Its
   * pool would apply the cap of EIP-7825 to state gas too, so the cap is off.
   */
  private static final String CONFIG =
      """
      export default { networks: { node: {
        type: "edr-simulated", hardfork: "amsterdam", chainId: %d, blockGasLimit: %d,
        gasEstimationMode: "topLevelSuccess", throwOnTransactionFailures: false,
        transactionGasCap: false, allowBlocksWithSameTimestamp: true, accounts: [],
      } } };
      """
          .formatted(CHAIN_ID, BLOCK_GAS);

  private static final String FUNDER_WEI = "0xd3c21bcecceda1000000";

  private final ChainProcess process;

  private HardhatChain(ChainProcess process) {
    this.process = process;
  }

  /** A chain with a block every second. */
  static HardhatChain start(Path folder, Address funder) {
    HardhatChain chain = startInstant(folder, funder);
    chain.process.call("evm_setAutomine", "[false]");
    chain.process.call("evm_setIntervalMining", "[1000]");
    return chain;
  }

  /** A chain that mines each transaction at once. */
  public static HardhatChain startInstant(Path folder, Address funder) {
    HardhatInstallation hardhat = HardhatInstallation.get();
    int port = LoopbackPorts.reserve();
    List<String> command =
        List.of(
            hardhat.node().toString(),
            "node_modules/hardhat/dist/src/cli.js",
            "--config",
            writeConfig(hardhat.folder()).toString(),
            "node",
            "--hostname",
            "127.0.0.1",
            "--port",
            Integer.toString(port));
    ChainProcess process = ChainProcess.start(hardhat.command(command), folder, "hardhat", port);
    try {
      prepare(process.awaitBlock(0, Duration.ofMinutes(3)), funder);
      return new HardhatChain(process);
    } catch (RuntimeException e) {
      process.close();
      throw e;
    }
  }

  private static void prepare(ChainProcess process, Address funder) {
    process.call("hardhat_setLoggingEnabled", "[false]");
    process.call("hardhat_setBalance", "[\"%s\",\"%s\"]".formatted(funder.hex(), FUNDER_WEI));
    Map<Address, String> code = new HashMap<>(STAND_INS);
    // Public chains have the proxy from earlier forks. Its transaction has too little gas today.
    code.put(DeploymentSteps.DETERMINISTIC_PROXY, DeploymentSteps.DETERMINISTIC_PROXY_CODE);
    code.forEach((at, bytes) ->
        process.call("hardhat_setCode", "[\"%s\",\"%s\"]".formatted(at.hex(), bytes)));
  }

  /** Hardhat wants its configuration beside its packages, which other processes share. */
  private static Path writeConfig(Path packages) {
    Path file = packages.resolve("amsterdam-%08x.config.js".formatted(CONFIG.hashCode()));
    try {
      AtomicWriter.PRIVATE.write(file, CONFIG.getBytes(UTF_8));
      return file;
    } catch (IOException e) {
      throw new DevnetException("Cannot write " + file + ".", e);
    }
  }

  @Override
  public Kind kind() {
    return Kind.HARDHAT;
  }

  @Override
  public URI rpc() {
    return process.rpc();
  }

  @Override
  public String version() {
    return process.call("web3_clientVersion", "[]");
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public void advanceTime(long seconds) {
    process.call("evm_increaseTime", "[" + seconds + "]");
    process.call("evm_mine", "[]");
  }

  @Override
  public void close() {
    process.close();
  }
}
