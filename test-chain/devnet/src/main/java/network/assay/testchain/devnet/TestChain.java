package network.assay.testchain.devnet;

import java.io.FileNotFoundException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.StandIns;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.pay.UptoPayment;
import network.assay.testchain.devnet.besu.BesuLocator;

/**
 * A local chain on the loopback interface, for development only. By default, it mines one block per
 * second.
 */
public interface TestChain extends AutoCloseable {
  enum Kind {
    ANVIL,
    BESU,
    /** The only kind that supports the gas rules of Ethereum's Amsterdam upgrade. */
    HARDHAT;

    public static Kind parse(String text) {
      return switch (text) {
        case "anvil" -> ANVIL;
        case "besu" -> BESU;
        case "hardhat" -> HARDHAT;
        default ->
            throw new DevnetException(
                "unknown chain '" + text + "': use anvil or besu, or hardhat for Amsterdam rules");
      };
    }

    /** Whether {@link TestChain#advanceTime} works. Besu follows the wall clock. */
    public boolean canAdvanceTime() {
      return this != BESU;
    }

    Kind requireAvailable() {
      Optional<String> problem = unavailable();
      if (problem.isPresent()) {
        throw new DevnetException(problem.get());
      }
      return this;
    }

    /** Returns why this chain cannot start on this machine, or empty if it can start. */
    public Optional<String> unavailable() {
      try {
        var _ =
            switch (this) {
              case ANVIL -> AnvilChain.binary();
              case BESU -> BesuLocator.find(System.getenv());
              case HARDHAT -> HardhatInstallation.get();
            };
        return Optional.empty();
      } catch (DevnetException | FileNotFoundException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  long CHAIN_ID = 31337;

  /** The addresses and bytecode of stubs for the contracts that x402 "upto" payments need. */
  Map<Address, String> STAND_INS =
      Map.of(UptoPayment.PERMIT2, StandIns.PERMIT2, UptoPayment.PROXY, StandIns.UPTO_PROXY);

  Kind kind();

  URI rpc();

  /** Returns the name and version of the chain's software. */
  String version();

  long pid();

  /** Moves the chain's clock forward and mines a block, if {@link Kind#canAdvanceTime}. */
  default void advanceTime(long seconds) {
    throw new DevnetException(version() + " cannot advance time.");
  }

  /** Ends the chain's process and waits for it. Data stays in its folder. */
  @Override
  void close();

  /**
   * Starts a chain and gives {@code funder} its ETH.
   *
   * @param folder the folder for data and logs
   */
  static TestChain start(Kind kind, Path folder, Address funder) {
    return switch (kind) {
      case ANVIL -> AnvilChain.start(folder, funder);
      case BESU -> BesuChain.start(folder, funder, 1);
      case HARDHAT -> HardhatChain.start(folder, funder);
    };
  }

  /** Starts an Anvil for measuring gas, which mines instantly and requires no signatures. */
  static TestChain startInstant(Path folder, Address funder) {
    return AnvilChain.startInstant(folder, funder);
  }

  /** Like {@code startInstant}, but saves no state, which is costly with thousands of jobs. */
  static TestChain startUnsaved(Path folder, Address funder) {
    return AnvilChain.startUnsaved(folder, funder);
  }
}
