package network.assay.testchain.devnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.NetworkDescription;

/**
 * The paths of a development network's files: one folder, with a subfolder for each role. Its keys
 * have no value outside this network.
 */
public record DevnetLayout(Path folder) {
  public Path chain() {
    return folder.resolve("chain");
  }

  public Path deployment() {
    return folder.resolve("deployment.json");
  }

  public Path oracle(int index) {
    return folder.resolve("oracle-" + index);
  }

  public Path oracleConfig(int index) {
    return oracle(index).resolve("oracle.json");
  }

  /** The folder of the oracle that decides appeals: oracle.json, oracle.key and operator.key. */
  public Path panel() {
    return folder.resolve("panel");
  }

  public Path coordinator() {
    return folder.resolve("coordinator");
  }

  public Path coordinatorConfig() {
    return coordinator().resolve("coordinator.json");
  }

  public Path description() {
    return coordinator().resolve(NetworkDescription.FILE_NAME);
  }

  public Path agent(String name) {
    return folder.resolve("agent-" + name);
  }

  public Path agentConfig(String name) {
    return agent(name).resolve("agent.json");
  }

  public Path orders() {
    return folder.resolve("orders");
  }

  public Path receipts() {
    return folder.resolve("receipts");
  }

  public Path log() {
    return folder.resolve("assay.log");
  }

  public Path keyFile(String name) {
    return folder.resolve("keys").resolve(name + ".key");
  }

  /** Returns the named key, and generates it on first use. */
  public Secp256k1.PrivateKey key(String name) {
    try {
      Files.createDirectories(folder.resolve("keys"));
    } catch (IOException e) {
      throw new DevnetException("cannot make " + folder.resolve("keys"), e);
    }
    return KeyFiles.loadOrGenerate(keyFile(name), Optional.empty());
  }
}
