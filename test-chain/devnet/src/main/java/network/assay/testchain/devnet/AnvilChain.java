package network.assay.testchain.devnet;

import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.LoopbackPorts;

/** A test chain that runs Foundry's Anvil, which the contracts' npm build installs. */
final class AnvilChain implements TestChain {
  /** A million ether in wei, enough for any development chain. */
  private static final String FUNDER_WEI = "0xd3c21bcecceda1000000";

  private final ChainProcess process;
  private final String version;

  private AnvilChain(ChainProcess process, String version) {
    this.process = process;
    this.version = version;
  }

  static AnvilChain start(Path folder, Address funder) {
    return start(folder, funder, saved(folder, "--block-time", "1"), 1);
  }

  /**
   * Starts a chain for measuring gas, which mines each transaction instantly and accepts unsigned
   * transactions from any account.
   */
  static AnvilChain startInstant(Path folder, Address funder) {
    return start(folder, funder, saved(folder, "--auto-impersonate"), 0);
  }

  /** Like {@code startInstant}, but keeps only recent states in memory and none on disk. */
  static AnvilChain startUnsaved(Path folder, Address funder) {
    return start(folder, funder, List.of("--auto-impersonate", "--prune-history", "32"), 0);
  }

  /** Returns the options plus those that save state in this folder, not in the user's home. */
  private static List<String> saved(Path folder, String... mining) {
    List<String> options = new ArrayList<>(List.of(mining));
    options.addAll(List.of("--state", folder.resolve("state.json").toAbsolutePath().toString()));
    options.addAll(List.of("--cache-path", folder.resolve("states").toAbsolutePath().toString()));
    return options;
  }

  private static AnvilChain start(
      Path folder, Address funder, List<String> options, long firstBlock) {
    int port = LoopbackPorts.reserve();
    List<String> command = new ArrayList<>(List.of(binary().toString()));
    command.addAll(List.of("--host", "127.0.0.1", "--port", Integer.toString(port)));
    command.addAll(List.of("--chain-id", Long.toString(CHAIN_ID), "--hardfork", "osaka"));
    command.addAll(options);
    command.addAll(List.of("--accounts", "1", "--gas-limit", "60000000", "--quiet"));
    // Set the genesis time. Even when Anvil resumes a saved chain, it rebuilds the genesis block
    // with this time.
    command.addAll(List.of("--timestamp", Long.toString(System.currentTimeMillis() / 1_000)));

    ChainProcess process =
        ChainProcess.start(new ProcessBuilder(command), folder, "anvil", port)
            .awaitBlock(firstBlock, Duration.ofMinutes(2));
    process.call("anvil_setBalance", "[\"" + funder.hex() + "\",\"" + FUNDER_WEI + "\"]");
    TestChain.STAND_INS.forEach(
        (at, code) -> process.call("anvil_setCode", "[\"" + at.hex() + "\",\"" + code + "\"]"));
    return new AnvilChain(process, process.call("web3_clientVersion", "[]"));
  }

  /** Finds the native binary, because killing npm's wrapper would leave Anvil running. */
  static Path binary() {
    String configured = System.getenv("ASSAY_ANVIL");
    if (configured != null && Files.isExecutable(Path.of(configured))) {
      return Path.of(configured);
    }
    Path packages = AssayHome.find().resolve("contracts/node_modules/@foundry-rs");
    if (Files.isDirectory(packages)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(packages, "anvil-*")) {
        for (Path folder : found) {
          Path binary = folder.resolve("bin/anvil");
          if (Files.isExecutable(binary)) {
            return binary;
          }
        }
      } catch (IOException e) {
        throw new DevnetException("cannot read " + packages, e);
      }
    }
    throw new DevnetException(
        "Anvil is not there: run 'npm ci' in contracts/, or set ASSAY_ANVIL to its program");
  }

  @Override
  public Kind kind() {
    return Kind.ANVIL;
  }

  @Override
  public URI rpc() {
    return process.rpc();
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public void advanceTime(long seconds) {
    var _ = process.call("evm_increaseTime", "[" + seconds + "]");
    var _ = process.call("evm_mine", "[]");
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.close();
  }
}
