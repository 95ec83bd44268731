package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;

/** The development template, deployed to Anvil by the command line. One key has every role. */
record DeployedNetwork(AnvilProcess chain, Path networkFile, Path book, Deployment at) {
  static DeployedNetwork deploy(Path folder) throws IOException {
    AnvilProcess chain = AnvilProcess.start("--timestamp", "0"); // as in most genesis files
    chain.ask("evm_setTime", Instant.now().getEpochSecond());
    Path key = keyFile(folder.resolve("deployer.key"), AnvilProcess.FUNDED_KEY);
    String committee =
        IntStream.range(0, 4)
            .mapToObj(i -> "{\"key\":\"%s\",\"pin\":\"%s\"}".formatted(oracle(i), pin(i)))
            .collect(Collectors.joining(","));
    String network =
        NetworkFile.template(NetworkFile.Template.DEVELOPMENT)
            .replace("http://127.0.0.1:8545", chain.url().toString())
            .replace(
                "{\"environment\": \"ASSAY_DEPLOYER_KEY\"},", "{\"keystore\": \"" + key + "\"},")
            .replace("\"committee\": [", "\"committee\": [" + committee);
    Path file = Files.writeString(folder.resolve("network.jsonc"), network);
    Path book = folder.resolve("31337.json");
    assertThat(runDeploy(file, book)).endsWith("exit 0").contains("Deployed on chain 31337");
    for (int i = 0; i < 8; i++) {
      chain.fund(oracle(i));
    }
    return new DeployedNetwork(chain, file, book, Deployment.parse(Files.readAllBytes(book)));
  }

  static String runDeploy(Path networkFile, Path book) {
    return run(
        "deploy",
        "--network=" + networkFile,
        "--yes",
        "--out=" + book,
        "--state=" + book.resolveSibling("state"));
  }

  static Path keyFile(Path file, Secp256k1.PrivateKey key) throws IOException {
    Files.writeString(file, Hex.encode(key.secretBytes()));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  static Address oracle(int index) {
    return oracleKey(index).address();
  }

  static Secp256k1.PrivateKey oracleKey(int index) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("doctor test " + index).toArray());
  }

  static String pin(int index) {
    return Keccak.hashUtf8("pin " + index).hex();
  }

  /** The command's output and errors, followed by "exit" and its exit code. */
  static String run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    int code = ContractsCommand.execute(writer, writer, args);
    return out + "exit " + code;
  }
}
