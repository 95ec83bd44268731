package network.assay.contracts.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.testchain.fixtures.ShippedProgram;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The folder that 0.6.0's {@code network init} wrote. Its endpoint no longer answers. */
record ReleasedFolder(Path root) {
  private static final String ARCHIVE =
      "/test-chain/acceptance/released-data/97a6a113-network.tar.gz";

  static ReleasedFolder unpack(Path into) throws Exception {
    Process tar =
        new ProcessBuilder("tar", "-xzf", ShippedProgram.CHECKOUT + ARCHIVE, "--no-same-owner")
            .directory(into.toFile())
            .start();
    assertThat(tar.waitFor()).isZero();
    ReleasedFolder folder = new ReleasedFolder(into.resolve("assay-network"));
    folder.edit("network.jsonc", "@FOLDER@", into.toString());
    // It was written last, but the archive has only whole seconds.
    Path compose = folder.root.resolve("compose.yaml");
    Files.setLastModifiedTime(
        compose, FileTime.fromMillis(Files.getLastModifiedTime(compose).toMillis() + 1));
    return folder;
  }

  AnvilProcess startChain() {
    Path state = root.resolveSibling("chain/state.json");
    long genesisS =
        JsonMapper.shared()
            .readTree(state)
            .path("blocks")
            .valueStream()
            .mapToLong(block -> Long.decode(block.at("/header/timestamp").asString()))
            .min()
            .orElseThrow();
    return AnvilProcess.start("--load-state=" + state, "--timestamp=" + genesisS);
  }

  TeamFolder team() {
    return new TeamFolder(root, AnvilProcess.CHAIN_ID);
  }

  /** The output and errors of {@code assay network}, followed by "exit" and its exit code. */
  String run(String... words) {
    List<String> line = new ArrayList<>(List.of("network"));
    line.addAll(List.of(words));
    line.add("--folder=" + root);
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    int code = ContractsCommand.execute(writer, writer, line.toArray(String[]::new));
    return out + "exit " + code;
  }

  String text(String file) throws IOException {
    return Files.readString(root.resolve(file));
  }

  JsonNode json(String file) throws IOException {
    return Json.forPeople().readTree(text(file));
  }

  void edit(String file, String old, String replacement) throws IOException {
    assertThat(text(file)).contains(old);
    Files.writeString(root.resolve(file), text(file).replace(old, replacement));
  }

  /** A service's lines in the Compose file. */
  String service(String name) throws IOException {
    return TeamServices.service(text("compose.yaml"), name).orElseThrow();
  }

  /** A hash of each file, except the commands' own state. */
  Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(root.resolve(".assay")) && !file.toString().endsWith(".db")) {
          contents.put(file, Keccak.hashUtf8(Files.readString(file)).hex());
        }
      }
    }
    return contents;
  }
}
