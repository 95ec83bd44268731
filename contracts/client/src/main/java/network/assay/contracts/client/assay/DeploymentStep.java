package network.assay.contracts.client.assay;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;

/**
 * One contract of a deployment, which is created and initialised in a single transaction.
 *
 * @param name the contract's name in contracts/src
 * @param maker the contract whose constructor creates this one; empty if it has its own transaction
 * @param salt the salt that the factory combines with the deployer's address; unused with a maker
 * @param address the address that the contract will have
 * @param arguments the constructor arguments in readable form
 * @param initCode the init code including the arguments, as 0x hex
 * @param constructorArguments the ABI-encoded arguments as 0x hex, which block explorers require
 */
public record DeploymentStep(
    String name,
    Optional<String> maker,
    Bytes32 salt,
    Address address,
    List<Argument> arguments,
    String initCode,
    String constructorArguments) {
  /**
   * One constructor argument.
   *
   * @param unit such as seconds, 1/10,000 or token base units; empty if none is needed
   * @param read the view function that returns the value, followed by "#" and the word's index if
   *     it is not the first word of the result; empty if there is no such function
   */
  public record Argument(String name, String value, String unit, String read) {}

  public DeploymentStep {
    arguments = List.copyOf(arguments);
  }

  public int initCodeBytes() {
    return initCode.length() / 2 - 1;
  }

  public Bytes32 initCodeHash() {
    return Keccak.hash(Hex.decode(initCode, 1 << 17));
  }

  /**
   * Returns an upper bound for this step's gas under Ethereum's Osaka rules.
   *
   * @deprecated Gas depends on the chain. Use {@code DeploymentGas.of}.
   */
  @Deprecated
  public long gasLimit() {
    return maker.isPresent() ? 0 : Math.min(16_000_000, 300_000 + initCodeBytes() * 575L / 2);
  }
}
